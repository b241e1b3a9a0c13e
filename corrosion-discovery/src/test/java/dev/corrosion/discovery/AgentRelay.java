package dev.corrosion.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards connections to an agent, and can make its clients leave long before the agent notices, as a suspension does. */
final class AgentRelay implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> clientSides = new ArrayList<>();
    private final List<Socket> agentSides = new ArrayList<>();
    private volatile boolean suspended;

    AgentRelay(int agentPort) throws IOException {
        start(() -> {
            while (!server.isClosed()) {
                connect(server.accept(), agentPort);
            }
        });
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private synchronized void connect(Socket client, int agentPort) throws IOException {
        if (suspended) {
            client.close();
            return;
        }
        Socket agent = new Socket(server.getInetAddress(), agentPort);
        clientSides.add(client);
        agentSides.add(agent);
        forward(client, agent);
        forward(agent, client);
    }

    private void forward(Socket from, Socket to) {
        start(() -> {
            try {
                to.setTcpNoDelay(true);
                from.getInputStream().transferTo(to.getOutputStream());
            } finally {
                if (!suspended) {
                    to.close();
                }
            }
        });
    }

    synchronized void suspend() throws IOException {
        suspended = true;
        closeAll(clientSides);
    }

    synchronized void resume() throws IOException {
        closeAll(agentSides);
        suspended = false;
    }

    @Override
    public void close() throws IOException {
        server.close();
        suspend();
        resume();
    }

    private static void closeAll(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // ends the task
                    }
                },
                "agent-relay");
        thread.setDaemon(true);
        thread.start();
    }

    private interface Task {
        void run() throws IOException;
    }
}

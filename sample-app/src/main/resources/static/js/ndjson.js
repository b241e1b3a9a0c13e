/**
 * Sends a POST request and calls onLine with each JSON object of the response as it arrives. Returns when the stream
 * ends.
 */
export async function stream(path, { token, body, signal, onLine }) {
  const response = await fetch(path, {
    method: 'POST',
    // Requests without cookies have their own six connections, which leaves room for two pages with a cart. A proxy may need its cookie.
    credentials: ['127.0.0.1', 'localhost'].includes(location.hostname) ? 'omit' : 'same-origin',
    headers: { 'Content-Type': 'application/json', Authorization: 'Bearer ' + token },
    body: JSON.stringify(body),
    signal
  });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    const lines = (rest + (value ?? '')).split('\n');
    rest = done ? '' : lines.pop();
    for (const line of lines) {
      if (line.trim()) onLine(JSON.parse(line));
    }
    if (done) return;
  }
}

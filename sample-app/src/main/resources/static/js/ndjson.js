/** Keeps the digits of numbers that JavaScript would change, such as large integers. */
const exact = (_key, value, context) => (typeof value === 'number' && context?.source && String(value) !== context.source ? context.source : value);

/**
 * Sends a POST request and calls onLine with each JSON object of the response as it arrives, and the status. Returns when the
 * stream ends.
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
      signal.throwIfAborted();
      if (line.trim()) onLine(JSON.parse(line, exact), response.status);
    }
    if (done) return;
  }
}

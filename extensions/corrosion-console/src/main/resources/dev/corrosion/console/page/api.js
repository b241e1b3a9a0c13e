const TOKEN = 'corrosion.token';

let csrf = null; // name and value of the header that the application wants

/** Error with the text of the node. The status is 0 if there was no answer. The application may name its own page to log in. */
export class ApiError extends Error {
  constructor(status, message, login = null) {
    super(message);
    this.status = status;
    this.login = login;
  }
}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;
export const setToken = token => (token ? sessionStorage.setItem(TOKEN, token) : sessionStorage.removeItem(TOKEN));

async function send(method, path, body, type, signal) {
  const headers = {};
  if (type) headers['Content-Type'] = type;
  if (hasToken()) headers['X-Corrosion-Token'] = sessionStorage.getItem(TOKEN);
  if (csrf) headers[csrf[0]] = csrf[1];
  try {
    return await fetch('api/' + path, { method, headers, body, signal, cache: 'no-store' });
  } catch (e) {
    if (signal?.aborted) throw e;
    throw new ApiError(0, 'The node is unreachable. It may be shutting down, or the network is down.');
  }
}

const isJson = response => /json/.test(response.headers.get('Content-Type') ?? '');

async function checked(response) {
  if (response.ok && isJson(response)) return response;
  if (!isJson(response)) { // from the application, or from a proxy
    const known = response.ok || response.status === 401 || response.status === 403;
    throw new ApiError(0, known
      ? 'The application has refused the request: reload this page and log in again.'
      : `The server answered with status ${response.status}.`);
  }
  const answer = await response.json();
  throw new ApiError(response.status, answer.error ?? 'status ' + response.status, response.headers.get('X-Corrosion-Login'));
}

/** Sends a request. If the session of the application has changed, its new CSRF token is fetched first. */
async function request(method, path, body, type, signal) {
  let response = await send(method, path, body, type, signal);
  if ((response.status === 401 || response.status === 403) && method !== 'GET' && !isJson(response)) {
    await get('node');
    response = await send(method, path, body, type, signal);
  }
  return checked(response);
}

export async function get(view, parameters = {}, signal) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  const response = await request('GET', `${view}?${query}`, undefined, undefined, signal);
  const header = response.headers.get('X-Corrosion-Csrf');
  if (header) csrf = header.split(' ');
  return response.json();
}

/** Starts an operation or changes data. */
export async function put(operation, parameters = {}, body = '') {
  const response = await request('PUT', `${operation}?${new URLSearchParams(parameters)}`, body, 'text/plain');
  return response.json();
}

/** Keeps the digits of numbers that JavaScript would change, such as large integers. They are not strings, since an export tells the two apart. */
function exact(_key, value, context) {
  const digits = context?.source;
  return typeof value === 'number' && digits && String(value) !== digits ? { digits, toString: () => digits } : value;
}

/** Runs a query and calls onLine with each object of the answer, until the stream ends. */
export async function stream(path, sql, signal, onLine) {
  const response = await request('POST', path, JSON.stringify(sql), 'application/json', signal);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read().catch(() => {
      throw new ApiError(0, 'The connection to the node has ended. Run the query again.');
    });
    if (done) return;
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    for (const line of lines) {
      signal.throwIfAborted();
      if (line) onLine(JSON.parse(line, exact));
    }
  }
}

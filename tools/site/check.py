"""Checks the built site: its links, and in Chromium the search, all diagrams and the Javadoc. Nothing may come from another host.

python3 check.py FOLDER CHROMIUM
"""

import functools
import html
import http.server
import re
import sys
import threading
from pathlib import Path
from urllib.parse import unquote, urlsplit

from playwright.sync_api import expect, sync_playwright

# The theme draws diagrams into closed shadow roots, which a test could not look into.
OPEN_SHADOW_ROOTS = """
const attach = Element.prototype.attachShadow;
Element.prototype.attachShadow = function (options) { return attach.call(this, { ...options, mode: 'open' }); };
"""


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@functools.cache
def read(file):
    return file.read_text("utf-8")


def broken_links(page):
    for link in set(re.findall(r'<(?:a|img) [^>]*(?:href|src)="([^"]*)"', read(page))):
        url = urlsplit(html.unescape(link))
        target = (page.parent / unquote(url.path)).resolve() if url.path else page
        target = target / "index.html" if target.is_dir() else target
        if not url.scheme and not (target.exists() and (not url.fragment or f'id="{url.fragment}"' in read(target))):
            yield f"{page}: {link}"


def check_in_browser(site, pages, chromium):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=site))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    base = f"http://127.0.0.1:{server.server_port}/"
    foreign = []

    def refuse(route):
        foreign.append(route.request.url)
        route.abort()

    expect.set_options(timeout=120_000)
    with sync_playwright() as playwright:
        tab = playwright.chromium.launch(executable_path=chromium).new_page()
        tab.route(lambda url: not url.startswith(base), refuse)
        tab.add_init_script(OPEN_SHADOW_ROOTS)

        diagrams = {page: count for page in pages if (count := read(page).count('<pre class="mermaid">'))}
        assert diagrams, "no page has a diagram"
        for page, count in diagrams.items():
            tab.goto(base + page.relative_to(site).as_posix())
            drawn = tab.locator(".mermaid svg[aria-roledescription]:not([aria-roledescription=error])")
            expect(drawn, f"diagrams of {page}").to_have_count(count)

        tab.goto(base)
        tab.locator(".md-search__button").click()
        tab.get_by_placeholder("Search").fill("FeignClient")
        tab.locator("a[href*='guides/feign/'][href*='h=']").first.click()
        expect(tab.locator("h1")).to_contain_text("OpenFeign")

        tab.get_by_role("link", name="Javadoc").first.click()
        tab.get_by_role("link", name="dev.corrosion.spring", exact=True).first.click()
        expect(tab.get_by_role("link", name="CorrosionTemplate", exact=True).first).to_be_visible()
    assert not foreign, f"files from other hosts: {foreign}"
    print(f"{len(pages)} pages with {sum(diagrams.values())} diagrams, the search and the Javadoc work")


def main(folder, chromium):
    site = Path(folder).resolve()
    pages = [page for page in site.rglob("index.html") if not page.is_relative_to(site / "api")]
    broken = [link for page in pages for link in broken_links(page)]
    assert not broken, "broken links:\n" + "\n".join(broken)
    check_in_browser(site, pages, chromium)


if __name__ == "__main__":
    main(*sys.argv[1:])

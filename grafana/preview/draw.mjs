// Draws every dashboard as PNG beside this file, from the data that "lab/all dashboards" leaves.
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { spawn } from 'node:child_process';
import { chromium } from 'playwright-core';

const HERE = import.meta.dirname;
const DATA = process.env.DATA ?? path.join(HERE, '../../target/lab/dashboards');
const OUT = process.env.OUT ?? HERE;
const FONTS = process.env.FONTS ?? '/usr/share/fonts/opentype/inter';
const BOARDS = path.join(HERE, '../dashboards');
const PROMETHEUS = 19090;
const PAGES = 19091;
const TYPES = { '.js': 'text/javascript', '.css': 'text/css', '.json': 'application/json' };

// The overview is the README's picture, so it ends after the first screen.
const VIEWS = { 'onlink-mesh': { rows: 'none' }, 'onlink-node': { instance: '.*-a' } };
const PAGE =
  '<!doctype html><link rel=stylesheet href=/build/preview.css><body style="margin:0;background:#111217;font-family:Inter,sans-serif;color:#ccccdc"><div id=root></div><script type=module src=/build/preview.js></script>';

fs.writeFileSync(path.join(DATA, 'nothing.yml'), 'scrape_configs: []\n');
const prometheus = spawn(
  process.env.PROMETHEUS ?? 'prometheus',
  [
    `--config.file=${DATA}/nothing.yml`,
    `--storage.tsdb.path=${DATA}/data`,
    `--web.listen-address=127.0.0.1:${PROMETHEUS}`,
  ],
  { stdio: 'ignore' },
);
process.on('exit', () => prometheus.kill());
prometheus.on('exit', (status) => status && process.exit(status)); // another one has the port, or has these data

const pages = http
  .createServer((request, response) => {
    const { pathname } = new URL(request.url, 'http://localhost');
    if (pathname.startsWith('/api/')) {
      http.get(`http://127.0.0.1:${PROMETHEUS}${request.url}`, (answer) => answer.pipe(response));
    } else if (pathname === '/') {
      response.setHeader('content-type', 'text/html; charset=utf-8').end(PAGE);
    } else {
      const directory = { '.json': BOARDS, '.woff2': FONTS }[path.extname(pathname)] ?? path.join(HERE, 'build');
      const file = path.join(directory, path.basename(pathname).replace('.woff2', '.otf'));
      response.setHeader('content-type', TYPES[path.extname(file)] ?? 'text/plain');
      fs.createReadStream(file)
        .on('error', () => response.writeHead(404).end())
        .pipe(response);
    }
  })
  .listen(PAGES, '127.0.0.1');

async function api(question) {
  const answer = await fetch(`http://127.0.0.1:${PROMETHEUS}/api/v1/${question}`);
  if (!answer.ok) throw new Error(`${question}: ${answer.status}`);
  return (await answer.json()).data;
}

async function ready() {
  for (let tries = 0; tries < 100; tries++) {
    try {
      return await api('status/tsdb');
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }
  throw new Error('prometheus does not answer');
}

let browser;
try {
  await ready();
  const { from, to } = JSON.parse(fs.readFileSync(path.join(DATA, 'times.json')));
  browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--disable-lcd-text',
      '--font-render-hinting=none',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    ],
  });
  for (const file of fs.readdirSync(BOARDS).filter((name) => name.endsWith('.json'))) {
    const board = path.basename(file, '.json');
    const view = new URLSearchParams({ board, from, to, instance: '.+', rows: 'saved', ...VIEWS[board] });
    for (const [name, value] of new URLSearchParams(process.env.VIEW)) view.set(name, value);
    const page = await browser.newPage({ viewport: { width: 1600, height: 4000 }, locale: 'en-GB' });
    page.on('pageerror', (error) => {
      console.error(error);
      process.exitCode = 1;
    });
    await page.goto(`http://127.0.0.1:${PAGES}/?${view}`);
    await page.waitForFunction(() => document.title === 'drawn', null, { timeout: 60000 });
    await page.locator('#board').screenshot({ path: path.join(OUT, `${board}.png`) });
    console.log(`${board}.png`);
    await page.close();
  }
} finally {
  await browser?.close();
  pages.close();
  prometheus.removeAllListeners('exit').kill();
}

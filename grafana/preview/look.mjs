// Takes pictures of the dashboards in a Grafana, and ends with 1 if a text is cut or a query fails. See README.md.
import { mkdirSync } from 'node:fs';
import { chromium } from 'playwright-core';

const [grafana, out, query = ''] = process.argv.slice(2);
if (!out) {
  console.error('usage: node look.mjs GRAFANA-URL DIRECTORY [QUERY]');
  process.exit(2);
}
const { CHROMIUM = '/usr/bin/chromium', GRAFANA_TOKEN, BOARDS = 'mesh node peers gossip' } = process.env;
const sizes = (process.env.SIZES ?? '1440x800 1920x1000').split(' ');
const faults = [];

// Runs in the browser, and returns what does not fit.
function cutTexts() {
  const panels = [...document.querySelectorAll('[data-viz-panel-key]')];
  return panels.flatMap((panel) =>
    [...panel.querySelectorAll('h2, [role=grid], [role=gridcell], [role=columnheader]')]
      .filter((part) => part.scrollWidth > part.clientWidth + 1)
      .map((part) => `"${part.textContent.slice(0, 60)}" is cut in ${panel.querySelector('h2')?.textContent}`),
  );
}

async function failedQueries(response) {
  const { results = {} } = await response.json().catch(() => ({}));
  const errors = Object.values(results).flatMap((result) => result.error ?? []);
  return errors.length || response.ok() ? errors : [`status ${response.status()}`];
}

async function look(browser, name, size) {
  const [width, height] = size.split('x').map(Number);
  const extraHTTPHeaders = GRAFANA_TOKEN ? { Authorization: `Bearer ${GRAFANA_TOKEN}` } : {};
  const page = await browser.newPage({ viewport: { width, height }, locale: 'en-GB', extraHTTPHeaders });
  const answers = [];
  page.on('response', (response) => response.url().includes('/api/ds/query') && answers.push(failedQueries(response)));
  page.setDefaultTimeout(120_000);
  await page.goto(`${grafana.replace(/\/$/, '')}/d/onlink-${name}?refresh=&${query}`);
  await page.waitForSelector('[data-viz-panel-key]');
  // Grafana loads the code of the panels first, and then their data.
  for (let second = 0, quiet = 0; quiet < 3; second++) {
    if (second === 120) {
      throw new Error(`the dashboard ${name} has not loaded within two minutes`);
    }
    const seen = answers.length;
    await page.waitForTimeout(1000);
    const loading = await page.locator('[aria-label="Panel loading bar"]').count();
    quiet = seen > 0 && seen === answers.length && !loading ? quiet + 1 : 0;
  }
  await page.screenshot({ path: `${out}/onlink-${name}-${width}.png` });
  const errors = (await Promise.all(answers)).flat().map((error) => `a query fails: ${error}`);
  faults.push(...[...errors, ...(await page.evaluate(cutTexts))].map((fault) => `${name} at ${size}: ${fault}`));
  await page.close();
}

mkdirSync(out, { recursive: true });
const browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--disable-gpu', '--disable-lcd-text'] });
for (const name of BOARDS.split(' ')) {
  for (const size of sizes) {
    await look(browser, name, size);
  }
}
await browser.close();
console.log([...faults, `${faults.length} faults`].join('\n'));
process.exit(faults.length ? 1 : 0);

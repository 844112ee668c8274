// Draws one dashboard with Grafana's own panel components: /?board=UID&from=SECONDS&to=SECONDS&instance=REGEX&rows=none|saved|open
import { initPluginTranslations } from '@grafana/i18n';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { createTheme, getDisplayProcessor, dateTime, ThemeContext } from '@grafana/data';
import { GlobalStyles, PanelChrome, BigValue, TimeSeries, VizLegend } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { frames } from './frames.js';

const theme = createTheme({ colors: { mode: 'dark' } });
const asked = Object.fromEntries(new URLSearchParams(location.search));
const [from, to] = [Number(asked.from), Number(asked.to)];
const timeRange = { from: dateTime(from * 1000), to: dateTime(to * 1000), raw: { from: 'then', to: 'now' } };

// Grafana's grid, in pixels.
const GAP = 8;
const LINE = 38;
const COLUMN = (window.innerWidth - GAP) / 24;
const HEADER = 52;

// The periods in which a series had the same text.
function periods({ fields: [times, field] }) {
  const all = [];
  times.values.forEach((time, i) => {
    const { text, color } = field.values[i] === null ? {} : field.display(field.values[i]);
    if (i > 0) all.at(-1).end = time;
    if (i === 0 || all.at(-1).text !== text) all.push({ text, color, start: time, end: time });
  });
  return all.filter(({ text }) => text);
}

// Grafana does not export its state timeline.
function Timeline({ panel, data, width, height }) {
  const longest = Math.max(...data.map(({ fields }) => fields[1].state.displayName.length));
  const [left, bottom] = [2 * GAP + 6.5 * longest, height - 48];
  const pitch = bottom / data.length;
  const bar = pitch * panel.options.rowHeight;
  const at = (time) => left + ((time / 1000 - from) / (to - from)) * (width - left - GAP);
  const minutes = [];
  for (let time = Math.ceil(from / 60) * 60000; at(time) < width - 16; time += 60000) minutes.push(time);
  const colors = new Map(data.flatMap(periods).map(({ text, color }) => [text, color]));
  return (
    <>
      <svg
        aria-hidden="true"
        width={width}
        height={bottom + 22}
        fill={theme.colors.text.primary}
        fontSize={12}
        display="block"
      >
        {minutes.map((time) => (
          <g key={time}>
            <line x1={at(time)} x2={at(time)} y2={bottom} stroke={theme.colors.border.weak} />
            <text x={at(time)} y={bottom + 17} textAnchor="middle">
              {dateTime(time).utc().format('HH:mm')}
            </text>
          </g>
        ))}
        {data.map((frame, row) => (
          <g key={frame.fields[1].state.displayName} transform={`translate(0 ${(row + 0.5) * pitch})`}>
            <text x={left - GAP} y={4} textAnchor="end">
              {frame.fields[1].state.displayName}
            </text>
            {periods(frame).map(({ start, end, color }) => (
              <rect
                key={start}
                x={at(start)}
                y={-bar / 2}
                width={at(end) - at(start)}
                height={bar}
                fill={color}
                opacity={panel.fieldConfig.defaults.custom.fillOpacity / 100}
              />
            ))}
          </g>
        ))}
      </svg>
      <VizLegend {...panel.options.legend} items={[...colors].map(([label, color]) => ({ label, color, yAxis: 1 }))} />
    </>
  );
}

function Body({ panel, data, ...size }) {
  const {
    type,
    options,
    fieldConfig: { defaults },
  } = panel;
  if (type === 'stat') {
    const value = getDisplayProcessor({ field: { config: defaults }, theme })(data[0]?.fields[1].values.at(-1) ?? null);
    return (
      <BigValue
        theme={theme}
        {...size}
        value={value}
        colorMode={options.colorMode}
        graphMode="none"
        justifyMode="center"
      />
    );
  }
  if (!data.length) {
    return (
      <div style={{ ...size, display: 'grid', placeItems: 'center', color: theme.colors.text.secondary }}>
        {defaults.noValue ?? 'No data'}
      </div>
    );
  }
  if (type === 'table')
    return (
      <div style={size}>
        <TableNG data={data[0]} {...size} cellHeight={options.cellHeight} />
      </div>
    );
  if (type === 'state-timeline') return <Timeline panel={panel} data={data} {...size} />;
  return (
    <TimeSeries
      frames={data}
      structureRev={1}
      timeRange={timeRange}
      timeZone="utc"
      {...size}
      legend={options.legend}
      options={{}}
    />
  );
}

function Panel({ panel, data }) {
  const { x, y, w, h } = panel.gridPos;
  const place = {
    position: 'absolute',
    left: x * COLUMN + GAP,
    top: y * LINE + HEADER,
    width: w * COLUMN - GAP,
    height: h * LINE - GAP,
  };
  if (panel.type === 'row') {
    return (
      <div style={{ ...place, display: 'flex', alignItems: 'center', gap: GAP }}>
        <svg aria-hidden="true" width={16} height={16}>
          <path d={panel.collapsed ? 'M6 4l4 4-4 4' : 'M4 6l4 4 4-4'} fill="none" stroke="currentColor" />
        </svg>
        <span style={{ fontSize: 16 }}>{panel.title}</span>
        {panel.collapsed && (
          <span style={{ fontSize: 12, color: theme.colors.text.secondary }}>({panel.panels.length} panels)</span>
        )}
      </div>
    );
  }
  return (
    <div style={place}>
      <PanelChrome
        title={panel.title}
        width={place.width}
        height={place.height}
        padding={['stat', 'table'].includes(panel.type) ? 'none' : 'md'}
      >
        {(width, height) => <Body panel={panel} data={data} width={width} height={height} />}
      </PanelChrome>
    </div>
  );
}

const bottomOf = (panels) => Math.max(...panels.map(({ gridPos }) => gridPos.y + gridPos.h));

function visible(panels) {
  if (asked.rows === 'none')
    return panels.slice(
      0,
      panels.findIndex(({ type }) => type === 'row'),
    );
  if (asked.rows === 'saved') return panels;
  const all = [];
  for (const panel of panels) {
    const shift = panel.collapsed ? bottomOf(all) - panel.gridPos.y : 0;
    for (const one of [panel, ...(panel.panels ?? [])]) {
      all.push({ ...one, collapsed: false, gridPos: { ...one.gridPos, y: one.gridPos.y + shift } });
    }
  }
  return all;
}

async function main() {
  await initPluginTranslations('onlink', [async () => ({})]);
  const root = createRoot(document.getElementById('root'));
  const render = (content) =>
    root.render(
      <ThemeContext.Provider value={theme}>
        <GlobalStyles />
        {content}
      </ThemeContext.Provider>,
    );
  // The styles name the fonts. They come first, because a canvas is not drawn again when its font arrives.
  flushSync(() => render(null));
  await Promise.all([400, 500].map((weight) => document.fonts.load(`${weight} 12px Inter`)));
  const board = await (await fetch(`/dashboards/${asked.board}.json`)).json();
  const panels = visible(board.panels);
  const data = await Promise.all(
    panels.map((panel) => panel.targets && frames(panel, { from, to, instance: asked.instance }, theme)),
  );
  render(
    <div
      id="board"
      style={{
        position: 'relative',
        height: bottomOf(panels) * LINE + HEADER,
        background: theme.colors.background.canvas,
      }}
    >
      <div style={{ position: 'absolute', left: 16, top: 12, fontSize: 20 }}>{board.title}</div>
      <div style={{ position: 'absolute', right: 16, top: 18, fontSize: 13, color: theme.colors.text.secondary }}>
        Data of a lab run, drawn with Grafana's panel components
      </div>
      {panels.map((panel, i) => (
        <Panel key={panel.id} panel={panel} data={data[i]} />
      ))}
    </div>,
  );
  setTimeout(() => {
    document.title = 'drawn';
  }, 2500);
}
main();

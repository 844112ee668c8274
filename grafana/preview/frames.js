// Turns a panel's queries into the data frames that Grafana's components draw.
import {
  FieldType,
  getDisplayProcessor,
  getFieldDisplayName,
  getFieldMatcher,
  standardTransformers,
  toDataFrame,
} from '@grafana/data';
import { lastValueFrom, of } from 'rxjs';

const STEP_SECONDS = 4;
const RATE_INTERVAL = '16s';

async function query(target, { from, to, instance }) {
  const expr = target.expr
    .replaceAll('$__rate_interval', RATE_INTERVAL)
    .replaceAll('$__range', `${to - from}s`)
    .replaceAll('$job', '.+')
    .replaceAll('$instance', instance);
  const time = target.instant ? `query?time=${to}` : `query_range?start=${from}&end=${to}&step=${STEP_SECONDS}`;
  const answer = await (await fetch(`/api/v1/${time}&query=${encodeURIComponent(expr)}`)).json();
  if (answer.status !== 'success') throw new Error(`${answer.error}: ${expr}`);
  return answer.data.result;
}

const column = (name, type, values, config = {}) => ({ name, type, values, config });
const number = (text) => (Number.isNaN(Number(text)) ? null : Number(text));

function table(series, valueName) {
  const labels = [...new Set(series.flatMap(({ metric }) => Object.keys(metric)))].sort();
  return toDataFrame({
    fields: [
      column(
        'Time',
        FieldType.time,
        series.map(({ value }) => value[0] * 1000),
      ),
      ...labels.map((label) =>
        column(
          label,
          FieldType.string,
          series.map(({ metric }) => metric[label] ?? ''),
        ),
      ),
      column(
        valueName,
        FieldType.number,
        series.map(({ value }) => number(value[1])),
      ),
    ],
  });
}

// A step without a sample is a gap in the line.
function line({ metric, value, values = [value] }, target, { from, to }) {
  const name = target.legendFormat.replace(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? '');
  const times = target.instant
    ? [to]
    : Array.from({ length: (to - from) / STEP_SECONDS + 1 }, (_, i) => from + i * STEP_SECONDS);
  const samples = new Map(values);
  return toDataFrame({
    fields: [
      column(
        'Time',
        FieldType.time,
        times.map((time) => time * 1000),
      ),
      column(
        'Value',
        FieldType.number,
        times.map((time) => number(samples.get(time))),
        { displayNameFromDS: name },
      ),
    ],
  });
}

function configure(field, frame, all, { defaults, overrides }) {
  const matching = overrides.filter(({ matcher }) => getFieldMatcher(matcher)(field, frame, all));
  field.config = { ...structuredClone(defaults), ...field.config };
  for (const { id, value } of matching.flatMap(({ properties }) => properties)) {
    (id.startsWith('custom.') ? field.config.custom : field.config)[id.replace('custom.', '')] = value;
  }
  field.state = { seriesIndex: all.indexOf(frame) };
  field.state.displayName = getFieldDisplayName(field, frame, all);
}

export async function frames(panel, view, theme) {
  let all = [];
  for (const target of panel.targets) {
    const series = await query(target, view);
    if (target.format !== 'table') all.push(...series.map((one) => line(one, target, view)));
    else if (series.length) all.push(table(series, panel.targets.length > 1 ? `Value #${target.refId}` : 'Value'));
  }
  for (const { id, options } of panel.transformations ?? []) {
    const transformer = Object.values(standardTransformers).find((one) => one.id === id);
    all = await lastValueFrom(of(all).pipe(transformer.operator(options, { interpolate: (text) => text })));
  }
  for (const frame of all) {
    for (const field of frame.fields) {
      if (field.type !== FieldType.time) configure(field, frame, all, panel.fieldConfig);
      field.display = getDisplayProcessor({ field, theme, timeZone: 'utc' });
    }
  }
  return all;
}

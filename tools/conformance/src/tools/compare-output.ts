import type { RecordedRun } from './recording.ts'
import type { Printed } from './tool-runner.ts'

/** Regular expressions for the placeholders that mask variable values in recorded output. */
const PATTERNS: Readonly<Record<string, string>> = {
  '<time>': '(?:\\d{13}|\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d[:,]\\d{3}|\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d)',
  '<uuid>': '(?:[0-9a-f-]{36}|[\\w-]{22})',
  '<hmac>': '\\S+',
  '<version>': '4\\.\\d+\\.\\d+',
  ...Object.fromEntries(
    ['topic-id', 'member-id', 'directory-id', 'token-id', 'name'].map((name) => [`<${name}>`, '[\\w-]{22}']),
  ),
  ...Object.fromEntries(
    ['number', 'offset', 'size', 'n', 'value', 'ms', 'year'].map((name) => [
      `<${name}>`,
      '(?:-?[\\d.E-]+|NaN|Infinity)',
    ]),
  ),
}

/** Tools whose output is in Java hash table order in Kafka, and sorted in Ottla. */
const UNORDERED =
  /^kafka-(topics|consumer-groups|share-groups|streams-groups|groups|acls|configs|client-metrics|delete-records|transactions|broker-api-versions|streams-application-reset|reassign-partitions|leader-election|storage)$/

/** Prefixes of human-readable lines, of which only the prefix is compared. */
const SENTENCE =
  /^(Error|ERROR|WARN|Warn|Option --|\* Group '.*' could not|(?:Could|Can) not \w+ \S+( to \d+)?\. |The regular expression .* is invalid)/

/**
 * Compares the behaviour that scripts depend on: the exit code, the data on standard output, and whether a failure is
 * reported. Returns the first difference.
 */
export function differenceOf(run: RecordedRun, printed: Printed, fill: (text: string) => string): string | undefined {
  if (printed.code !== run.exit)
    return `exit ${printed.code}, not ${run.exit}: ${JSON.stringify((printed.stderr || printed.stdout).slice(0, 300))}`
  if (printed.code === 1 && printed.stdout + printed.stderr === '' && run.stdout + run.stderr !== '')
    return 'fails without a message'
  if (/^usage: |<usage>|<flags>/.test(run.stdout))
    return printed.stdout === '' ? 'no help on standard output' : undefined
  if (run.varies?.includes('stdout')) return undefined
  const total = (text: string) => /^Processed a total of \d+ messages$/m.exec(text)?.[0]
  if (
    run.exit === 0 &&
    run.signal === undefined &&
    !run.args.includes('--formatter') &&
    total(run.stderr) !== total(printed.stderr)
  ) {
    // A consumer with a timeout ends normally if the timeout expires before its last record has arrived.
    const countOf = (text: string) => Number(/\d+/.exec(total(text) ?? '')?.[0])
    const hasTimedOut = run.args.includes('--timeout-ms') && countOf(printed.stderr) < countOf(run.stderr)
    return `${hasTimedOut ? 'timed out: ' : ''}${total(printed.stderr)}, not ${total(run.stderr)}`
  }
  const isUnordered = UNORDERED.test(run.tool) || run.order?.includes('stdout') === true
  return linesDiffer(linesOf(fill(withoutTraces(run.stdout))), linesOf(printed.stdout), isUnordered)
}

/** Removes stack traces and dumps of Java objects. */
function withoutTraces(text: string): string {
  return text
    .replace(/^( at \[Source: |Bootstrap metadata: BootstrapMetadata\().*\n/gm, '')
    .replace(/^(Caused by: )?([a-z]\w*\.)+\w*(Exception|Error)\b.*\n(\t<stack>\n\n?)?/gm, '')
    .replace(/\t<stack>\n/g, '')
}

function linesOf(text: string): string[] {
  const sorted = (list: string, separator: string) => list.split(separator).sort().join(separator)
  const trimmed = /^Error/m.test(text) ? text.trimEnd() : text
  return trimmed.split('\n').map(
    (line) =>
      SENTENCE.exec(line)?.[0] ??
      line
        .replace(/^(Save this to use|Save that line).*/, 'how to roll back')
        .replace(/^ (?=\t\(principal=)/, '')
        .replace(/(?<=\tIsr: )[\d,]+/, (list) => sorted(list, ','))
        .replace(/\b([Ee]rror: ).*/, '$1')
        .replace(/(?<=\tConfigs: ).*/, (list) => sorted(list, ','))
        .replace(/(?<=^Quota configs .* are ).*|(?<=^Deletion of .*\().*(?=\))/, (list) => sorted(list, ', '))
        .replace(/(?<="partitions":\[\{).*?(?=\}\])/g, (list) => sorted(list, '},{')),
  )
}

function linesDiffer(
  recorded: readonly string[],
  printed: readonly string[],
  isUnordered: boolean,
): string | undefined {
  // Ignore column widths if the output has a placeholder, because it shifts the columns of the whole table.
  const isLoose = recorded.some((line) => /<[a-z-]+>/.test(line))
  const left = [...printed]
  for (const line of recorded) {
    const pattern = patternOf(line, isLoose)
    const index = (isUnordered ? left : left.slice(0, 1)).findIndex((other) => pattern.test(other))
    if (index < 0)
      return `printed ${JSON.stringify(left[0]?.slice(0, 400))}, recorded ${JSON.stringify(line.slice(0, 400))}`
    left.splice(index, 1)
  }
  return left.length === 0 ? undefined : `printed more: ${JSON.stringify(left.join('\n').slice(0, 300))}`
}

export function patternOf(line: string, isLoose: boolean): RegExp {
  const literal = line.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  const spaced = isLoose
    ? literal.replace(/ *(\t|$)| +/g, (_blanks, end?: string) => (end === undefined ? ' +' : ` *${end}`))
    : literal
  return new RegExp(`^${spaced.replace(/<[a-z-]+>/g, (placeholder) => PATTERNS[placeholder] ?? placeholder)}$`)
}

import { setTimeout } from 'node:timers/promises'
import { compareText } from '@ottla/operations'
import { maskUrlPasswords } from '@ottla/platform'
import { InputError } from '../../errors/report.ts'
import { print, printLines } from '../../output/print-text.ts'
import { localDateFormat } from '../load/date-text.ts'
import { flagTool, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { type Attributes, isPattern, JolokiaClient } from './jolokia-client.ts'

/** How long to wait for the server to respond and, with `--wait`, for the MBeans to appear. */
const WAIT_MS = 10_000
const RETRY_MS = 100

/**
 * The report formats that print one line per attribute value. Any other format name selects Kafka's `original` format:
 * a header, then one line each time the MBeans are polled.
 */
const lineFormats = new Map<string | undefined, (name: string, value: string) => string>([
  ['properties', (name, value) => `${name}=${value}`],
  ['csv', (name, value) => `${name},"${value.replaceAll('"', '""')}"`],
  ['tsv', (name, value) => `${name}\t${value}`],
])

export const main = flagTool({
  about: 'Print metrics by their JMX names. They are read over HTTP from metrics.listen, or from a Jolokia agent.',
  flags: {
    'jmx-url <url>':
      'service:jmx:rmi:///jndi/rmi://HOST:PORT/jmxrmi, or http://HOST:PORT/jolokia; localhost:9999 by default',
    'object-name <name>': 'an MBean name or pattern; can be repeated; defaults to all',
    'attributes <names>': 'only these attributes, separated by commas',
    'reporting-interval <ms>': 'the time between readings; defaults to 2000, and -1 reads once',
    'one-time [true|false]': 'read once and exit',
    'date-format <pattern>': "in the syntax of Java's SimpleDateFormat; milliseconds since the epoch by default",
    'report-format <format>': 'original, properties, csv or tsv',
    'jmx-auth-prop <user=password>': 'credentials for basic authentication',
    'jmx-ssl-enable <any>': 'use HTTPS; as in Kafka, the value is ignored',
    wait: 'wait up to 10 s for the MBeans to exist',
  },
  async run(flags) {
    const url = flags.text('jmx-url') ?? 'service:jmx:rmi:///jndi/rmi://:9999/jmxrmi'
    const client = new JolokiaClient({ url, isTls: flags.has('jmx-ssl-enable'), login: flags.text('jmx-auth-prop') })
    const names = flags.has('object-name') ? flags.all('object-name') : ['*:*']
    const intervalMs = flags.integer('reporting-interval') ?? 2_000
    const isOnce = intervalMs < 0 || (flags.has('one-time') && flags.text('one-time') !== 'false')
    warn(`Trying to connect to JMX url: ${maskUrlPasswords(url)}`)
    let objects = await firstReading(client, names, flags.has('wait'))
    const report = reporterOf(flags, [...valuesOf(objects, flags).keys()].sort(compareText))
    for (;;) {
      const startMs = Date.now()
      report(valuesOf(objects, flags), startMs)
      if (isOnce) return
      await setTimeout(Math.max(0, startMs + intervalMs - Date.now()))
      objects = await client.read(names)
    }
  },
})

async function firstReading(client: JolokiaClient, names: readonly string[], waits: boolean) {
  for (const deadlineMs = performance.now() + WAIT_MS; ; await setTimeout(RETRY_MS)) {
    const isLate = performance.now() > deadlineMs
    try {
      const objects = await client.read(names)
      const isWhole = objects.size > 0 && names.every((name) => isPattern(name) || objects.has(name))
      if (isWhole || (!waits && objects.size > 0)) return objects
      if (isLate || !waits) throw new InputError(`No matched attributes for the queried objects [${names.join(', ')}].`)
    } catch (error) {
      if (!(error instanceof TypeError)) throw error
      const reason = ((error.cause as Error | undefined) ?? error).message
      if (isLate) throw new InputError(`Could not connect to ${client.address}: ${reason}`, { cause: error })
    }
  }
}

function valuesOf(objects: ReadonlyMap<string, Attributes>, flags: Flags): Map<string, string> {
  const wanted = flags.text('attributes')?.split(',')
  return new Map(
    [...objects].flatMap(([name, attributes]) =>
      Object.entries(attributes)
        .filter(([attribute]) => wanted?.includes(attribute) ?? true)
        .map(([attribute, value]) => [
          `${name}:${attribute}`,
          typeof value === 'string' ? value : JSON.stringify(value),
        ]),
    ),
  )
}

/**
 * Returns a function that prints the attribute values from one poll of the MBeans. The first poll determines the
 * columns; if an MBean disappears later, its columns are empty.
 */
function reporterOf(flags: Flags, columns: readonly string[]) {
  const pattern = flags.text('date-format')
  const dateFormat = pattern === undefined ? undefined : localDateFormat(pattern)
  const lineOf = lineFormats.get(flags.text('report-format')?.toLowerCase())
  const names = ['time', ...columns]
  if (columns.length === 0) warn('None of the objects has these attributes.')
  else if (lineOf === undefined) print(names.map((name) => `"${name}"`).join())
  return (values: ReadonlyMap<string, string>, nowMs: number) => {
    if (columns.length === 0) return
    const time = dateFormat?.format(nowMs) ?? String(nowMs)
    const cells = [time, ...columns.map((column) => values.get(column) ?? '')]
    if (lineOf === undefined) print(cells.join())
    else printLines(cells.map((cell, index) => lineOf(names[index]!, cell)))
  }
}

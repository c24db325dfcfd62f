import { exitCode } from '@ottla/app-kit/exit-code'
import { findTieredTopics, sumLocalBytes, sumTiering } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { impatient } from '../connection/partial-results.ts'
import { explain, InputError } from '../errors/report.ts'
import { bytesText, secondsText } from '../output/amounts.ts'
import { type OutputFormat, printData, printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'

export interface StatusOptions extends ClusterAccess {
  readonly topic?: readonly string[]
  readonly output: OutputFormat
}

export async function showStatus(options: StatusOptions): Promise<void> {
  const [topics, brokers] = await withClient(impatient(options), ({ admin }) =>
    Promise.all([findTieredTopics(admin), admin.logDirs.describe()]),
  )
  const untiered = options.topic?.find((name) => !topics.some((topic) => topic.name === name))
  if (untiered !== undefined) throw new InputError(`${untiered} is not a topic with remote.storage.enable=true`)
  const responded = brokers.flatMap((broker) => {
    if (broker.error === undefined) return [broker]
    printNotice(`ottla: broker ${broker.brokerId} is not included: ${explain(broker.error).text}`)
    process.exitCode = exitCode.failed
    return []
  })
  const localBytes = sumLocalBytes(responded.flatMap(({ directories }) => directories))
  const tiering = sumTiering(responded.flatMap((broker) => broker.tiering ?? []))
  const chosen = topics.filter(({ name }) => options.topic?.includes(name) ?? true)
  const rows = chosen.map(({ name, partitions }) => ({
    topic: name,
    partitions: partitions.length,
    localBytes: localBytes.get(name) ?? 0,
    ...tiering.get(name),
  }))
  printData(rows, options.output)
  const silent = responded.filter((broker) => broker.tiering === undefined).map(({ brokerId }) => brokerId)
  if (rows.length > 0 && silent.length > 0) {
    printNotice(
      `the partitions led by broker ${silent.join(', ')} are not included, because only Ottla with tiered storage reports on them`,
    )
  }
  if (options.output !== 'table') return
  if (rows.length === 0) return printNotice('no topic has remote.storage.enable=true')
  const sizeOf = (bytes: number | undefined) => (bytes === undefined ? null : bytesText(bytes))
  const shown = rows.map(
    ({ topic, partitions, copyErrors = null, fetchErrors = null, deleteErrors = null, ...row }) => ({
      topic,
      partitions,
      local: sizeOf(row.localBytes),
      remote: sizeOf(row.remoteBytes),
      segments: row.remoteSegments ?? null,
      copyLag: sizeOf(row.copyLagBytes),
      copyErrors,
      fetchErrors,
      deleteErrors,
      oldestUncopied:
        row.uncopiedAgeMs !== undefined && row.uncopiedAgeMs > 0 ? secondsText(row.uncopiedAgeMs / 1_000) : null,
    }),
  )
  printRows(shown, Object.keys(shown[0]!) as (keyof (typeof shown)[number])[], 'table')
  for (const { topic, lastError } of rows) {
    if (lastError)
      printNotice(
        `${topic}: last error at ${new Date(lastError.timeMs).toISOString()}: ${printable(lastError.message)}`,
      )
  }
}

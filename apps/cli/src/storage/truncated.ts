import { exportTruncation, listTruncations, StorageToolError } from '@ottla/log-tools/storage'
import { NodeDisk } from '@ottla/platform/node'
import { type OutputFormat, printRows } from '../output/format.ts'
import { printText } from '../output/print-text.ts'

/** Lists the truncations that have set records aside, or prints the records of one. */
export async function showTruncated(
  directories: readonly string[],
  options: { readonly export?: string; readonly output: OutputFormat },
): Promise<void> {
  const disk = new NodeDisk()
  const truncations = await listTruncations(disk, directories)
  if (options.export === undefined) {
    const rows = truncations.map((one) => ({
      ...one,
      time: new Date(one.timeMs).toISOString(),
      committed: one.isCommitted,
    }))
    return printRows(rows, ['id', 'time', 'firstOffset', 'sizeBytes', 'committed'], options.output)
  }
  const truncation = truncations.find(({ id }) => id === options.export)
  if (truncation === undefined) throw new StorageToolError(`there is no truncation ${options.export} in ${directories}`)
  const { warnings, damage } = await exportTruncation(disk, truncation, printText)
  for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`)
  if (damage.length > 0) throw new StorageToolError(`some records could not be read: ${damage.join('; ')}`)
}

import { listColumns } from '../format/columns.ts'
import type { ByColumn, FileMetrics } from '../format/manifests.ts'
import type { StringMap, StructType } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'

const PREFIX = 'write.metadata.metrics.'

/** Removes the metrics that a table's properties forbid. Bounds are real values, which manifests would expose. */
export function limitMetrics(metrics: FileMetrics, schemas: readonly StructType[], properties: StringMap): FileMetrics {
  if (!Object.keys(properties).some((name) => name.startsWith(PREFIX))) return metrics
  const own = new Map<number, string>()
  const unsized = new Set<number>()
  for (const { id, name, type } of schemas.flatMap(listColumns)) {
    if (`${PREFIX}column.${name}` in properties) own.set(id, properties[`${PREFIX}column.${name}`]!)
    if (type === 'string' || type === 'binary') unsized.add(id)
  }
  const limitOf = (id: number) => parseMode(own.get(id) ?? properties[`${PREFIX}default`] ?? 'full')
  const counts = <Value>(all: ByColumn<Value> | null | undefined) => (all ?? []).filter(({ key }) => limitOf(key) >= 0)
  const bounds = (all: ByColumn<Uint8Array> | null | undefined) =>
    (all ?? []).filter(({ key, value }) => limitOf(key) >= Math.max(1, unsized.has(key) ? value.length : 0))
  return {
    ...metrics,
    value_counts: counts(metrics.value_counts),
    null_value_counts: counts(metrics.null_value_counts),
    nan_value_counts: counts(metrics.nan_value_counts),
    lower_bounds: bounds(metrics.lower_bounds),
    upper_bounds: bounds(metrics.upper_bounds),
  }
}

/** Returns the longest bound that a mode allows, or -1 if it also forbids counts. */
function parseMode(mode: string): number {
  const [, name, length] = /^(none|counts|full|truncate\((\d+)\))$/.exec(mode.trim().toLowerCase()) ?? []
  if (name === undefined)
    throw new PermanentError(`${PREFIX}* must be none, counts, truncate(N) or full, but is ${mode}`)
  return { none: -1, counts: 0, full: Infinity }[name] ?? Number(length)
}

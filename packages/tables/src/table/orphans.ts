import { bufferOf, noteSituation } from '@ottla/platform'
import { baseNameOf } from '../format/file-names.ts'
import type { TableMetadata } from '../format/metadata.ts'
import { readIfPresent } from './retrying-files.ts'
import type { Table } from './table.ts'

const DELETES_IN_FLIGHT = 16

/**
 * Deletes the sink's files that no snapshot has referred to in two sweeps at least `ageMs` apart, which is the time
 * that a reader of an expired snapshot has to finish. Returns the time of the next sweep.
 *
 * Age alone would not protect a writer that was frozen between writing a file and committing it. The sweep therefore
 * first commits a fence, after which no older file can be added to the table, and only then looks for references.
 */
export async function sweepOrphans(table: Table, ageMs: number): Promise<number> {
  const { files, names } = table
  const { clock } = table.platform
  let metadata = await table.refresh()
  if (metadata.properties?.['gc.enabled']?.toLowerCase() === 'false') return clock.now() + ageMs
  // The first line is the time of the last sweep, and the others are the files that it found unreferenced.
  const listPath = `${names.prefixOf(metadata, 'metadata')}orphans.txt`
  const [time, ...lines] = bufferOf((await readIfPresent(files, listPath)) ?? new Uint8Array())
    .toString()
    .split('\n')
  const sweptMs = Number(time) || 0
  if (clock.now() < sweptMs + ageMs) return sweptMs + ageMs
  const fenceMs = clock.now() - Math.ceil(ageMs / 2)
  const isIdle = lines.length === 0 && table.listExpired(metadata).length === 0
  if (!isIdle || (await listUnreferenced(table, metadata)).length > 0) {
    metadata = await table.commit(({ properties }) => ({
      properties: { [names.fenceProperty]: String(Math.max(fenceMs, Number(properties?.[names.fenceProperty] ?? 0))) },
    }))
  }
  const suspects = new Set(lines)
  // A newer file could still be committed, and expire just before the next sweep.
  const orphans = (await listUnreferenced(table, metadata)).filter((path) => names.isFenced(metadata, path))
  const isDue = (path: string) => suspects.has(baseNameOf(path))
  const due = orphans.filter(isDue)
  noteSituation('table-deletes-orphans', due.length > 0)
  while (due.length > 0) await Promise.all(due.splice(-DELETES_IN_FLIGHT).map((path) => files.delete(path)))
  await files.put(
    listPath,
    Buffer.from([clock.now(), ...orphans.filter((path) => !isDue(path)).map(baseNameOf)].join('\n')),
  )
  return clock.now() + ageMs
}

async function listUnreferenced({ files, names, manifests }: Table, metadata: TableMetadata): Promise<string[]> {
  // Base names are unique, whereas one file can have several URIs, such as file:/a and file:///a.
  const referenced = new Set<string>()
  const visited = new Set<string>()
  for (const snapshot of metadata.snapshots ?? []) {
    referenced.add(baseNameOf(snapshot['manifest-list']))
    for (const manifest of await manifests.listManifests(snapshot)) {
      if (visited.has(manifest.manifest_path)) continue
      visited.add(manifest.manifest_path)
      referenced.add(baseNameOf(manifest.manifest_path))
      for (const { path } of await manifests.listFilesOf(metadata, manifest)) referenced.add(baseNameOf(path))
    }
  }
  const orphans: string[] = []
  for (const prefix of new Set([names.prefixOf(metadata, 'data'), names.prefixOf(metadata, 'metadata')])) {
    for await (const { key } of files.list(prefix)) {
      const owner = baseNameOf(key).replace(/\.[\d-]+\.keys$/, '')
      if (names.createdMsOf(key) !== undefined && !referenced.has(owner)) orphans.push(key)
    }
  }
  return orphans
}

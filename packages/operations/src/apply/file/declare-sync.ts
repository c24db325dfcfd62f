import { InputError } from '@ottla/record-io'
import { viewSinkOf } from '../databases.ts'
import type { Declaration, Place } from '../declaration.ts'
import { declareOnce, type Entry } from './declare.ts'
import type { Expanded } from './variables.ts'

export function declareSync(
  { syncs }: Declaration,
  at: Place,
  name: string,
  entry: Entry<'syncs'>,
  defaults: string | undefined,
): void {
  if (!/^[a-z][a-z\d_-]{0,39}$/.test(name))
    throw new InputError(
      `${at()}: the name of a sync must start with a letter, and have up to 40 lower-case letters, digits, _ and -`,
    )
  const { from, to } = entry
  const needless = (['sink', 'replace'] as const).find((field) => to === undefined && entry[field] !== undefined)
  if (needless !== undefined) throw new InputError(`${at()}: ${needless} has no effect without to`)
  const [include, exclude] = [entry.include, entry.exclude].map((names) => names && [names].flat().join(','))
  const [source = {}, sink = {}] = [entry.source, entry.sink].map((settings) =>
    Object.fromEntries(Object.entries(settings ?? {}).map(([setting, value]) => [setting, String(value)])),
  )
  declareOnce(syncs, name, {
    at,
    from,
    to,
    include,
    exclude,
    replaces: entry.replace === true,
    defaults,
    overrides: { source, sink },
  })
}

export function declareView(
  { views }: Declaration,
  at: Place,
  name: string,
  { sync, key, to }: Entry<'views'>,
  { value, shown }: Expanded,
): void {
  if (!/^[a-z_][a-z\d_]{0,49}$/.test(name))
    throw new InputError(
      `${at()}: the name of a view must have up to 50 lower-case letters, digits and _, and not start with a digit`,
    )
  if (to === 'tables') throw new InputError(`${at()}: a view can be written to a database, but not to Iceberg tables`)
  declareOnce(views, name, {
    at,
    sync,
    query: value.trim(),
    shown: shown.trim(),
    key: key === undefined ? undefined : [key].flat(),
    to,
  })
}

export function syncOf({ syncs, views }: Declaration, view: string): string {
  return views.get(view)!.sync ?? [...syncs.keys()][0]!
}

/** Checks what needs all files. */
export function checkSyncs(declaration: Declaration): void {
  const { syncs, views, connectors } = declaration
  for (const [name, { at, sync }] of views) {
    if (sync === undefined ? syncs.size !== 1 : !syncs.has(sync))
      throw new InputError(
        `${at()}: ${syncs.size === 0 ? 'a view needs a sync; declare one under syncs' : `add sync: with one of ${[...syncs.keys()].join(', ')}`}`,
      )
    if (syncs.get(syncOf(declaration, name))!.to === 'tables')
      throw new InputError(`${at()}: a view cannot read a sync to Iceberg tables; declare another sync without to`)
  }
  for (const [name, { at, to, include }] of syncs)
    if (
      to === undefined &&
      include === undefined &&
      ![...views.keys()].some((view) => syncOf(declaration, view) === name)
    )
      throw new InputError(`${at()}: nothing reads the sync ${name}; give it a target with to, or declare a view`)
  const owned = [
    ...[...syncs.keys()].flatMap((name) => [`sync-${name}-source`, `sync-${name}-sink`]),
    ...[...views.keys()].map((view) => viewSinkOf(syncOf(declaration, view), view)),
  ]
  const taken = owned.find((name) => connectors.has(name))
  if (taken !== undefined)
    throw new InputError(`${connectors.get(taken)!.at()}: the connector ${taken} belongs to a sync or a view`)
}

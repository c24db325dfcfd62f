import type { ConnectorPair, Settings, SyncRequest } from '../databases.ts'
import type { Declaration } from '../declaration.ts'

/** No release had a declared sync before these defaults. */
export const SAFE_DEFAULTS = 'safe-v2'

export function currentPairOf(
  listed: Readonly<Record<string, { readonly info: { readonly config: Settings } }>>,
  sync: string,
): ConnectorPair {
  return { source: listed[`sync-${sync}-source`]?.info.config, sink: listed[`sync-${sync}-sink`]?.info.config }
}

/** An existing sync keeps its defaults, which decide the form of the records that its topics have. */
export function requestOf({ syncs }: Declaration, name: string, current: ConnectorPair): SyncRequest {
  const declared = syncs.get(name)!
  const defaults = current.source ? current.source.defaults : (declared.defaults ?? SAFE_DEFAULTS)
  return { ...declared, name, current, defaults, viewTables: [], skipsTrials: true }
}

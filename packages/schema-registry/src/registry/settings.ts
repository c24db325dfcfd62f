import { effectiveConfig } from './config.ts'
import { checkWritable, modeOf } from './mode.ts'
import { type Change, type StoredSettings, settingsRecord } from './records.ts'
import { RegistryError } from './registry-error.ts'
import type { RegistryState } from './state.ts'
import { contextOf } from './subject.ts'

export type SettingsKind = 'CONFIG' | 'MODE'

export function effectiveSettings(state: RegistryState, kind: SettingsKind, subject: string | null): StoredSettings {
  return kind === 'CONFIG' ? effectiveConfig(state, subject) : { mode: modeOf(state, subject) }
}

/**
 * Deletes a config or mode. The response is the previous value. `recursive` also deletes the settings of all subjects
 * in the context.
 */
export function deleteSettings(
  state: RegistryState,
  kind: SettingsKind,
  { subject, recursive = false }: { readonly subject: string | null; readonly recursive?: boolean },
): Change<StoredSettings> {
  if (kind === 'CONFIG') checkWritable(state, subject)
  const old = state.settings(kind, subject)
  if (old === undefined && subject !== null) {
    throw new RegistryError('subjectNotFound', `Subject ${subject} has no ${kind.toLowerCase()} of its own`)
  }
  const below = recursive ? state.settingsOwners(kind).filter((one) => one !== subject && isBelow(one, subject)) : []
  const owners = [...below, ...(old === undefined ? [] : [subject])]
  const records = owners.map((owner) => settingsRecord(kind, owner, null))
  return { records, answer: old ?? effectiveSettings(state, kind, subject) }
}

function isBelow(one: string | null, place: string | null): boolean {
  return one !== null && (place === null || one.startsWith(place)) && contextOf(one) === contextOf(place ?? '')
}

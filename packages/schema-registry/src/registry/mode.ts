import { type Change, type SchemaVersion, schemaTombstone, settingsRecord, subjectClearing } from './records.ts'
import { RegistryError } from './registry-error.ts'
import type { RegistryState } from './state.ts'
import { ALL_CONTEXTS, contextOf, DEFAULT_CONTEXT, inContext, settingsOwners } from './subject.ts'

const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const
export type Mode = (typeof modes)[number]

/**
 * Returns the mode of the subject, or else of its context, or else the global mode. The topic may contain modes that
 * this registry does not know.
 */
export function modeOf(state: RegistryState, subject: string | null): string {
  const given = settingsOwners(subject).map((owner) => state.settings('MODE', owner)?.mode)
  return String(given.find((mode) => typeof mode === 'string') ?? 'READWRITE')
}

/** Throws unless the subject's mode allows deletes and config changes: READWRITE or IMPORT. */
export function checkWritable(state: RegistryState, subject: string | null): void {
  const mode = modeOf(state, subject)
  if (mode === 'READWRITE' || mode === 'IMPORT') return
  throw new RegistryError(
    'notPermitted',
    `${formatScope(subject)} is in mode ${mode}; PUT /mode with READWRITE allows changes`,
  )
}

/** Checks that a registration has an ID in IMPORT mode, and none in other modes, in which the registry assigns it. */
export function checkRegistering(state: RegistryState, subject: string, hasId: boolean): void {
  checkWritable(state, subject)
  if ((modeOf(state, subject) === 'IMPORT') === hasId) return
  const text = hasId
    ? `${formatScope(subject)} is not in mode IMPORT, which is required to register a schema with an "id"`
    : `${formatScope(subject)} is in mode IMPORT, in which each schema needs an "id"`
  throw new RegistryError('notPermitted', text)
}

export interface ModeRequest {
  readonly mode: unknown
  /** Whether to allow IMPORT mode although schemas already exist. */
  readonly force: boolean
}

/**
 * Sets a mode. IMPORT requires an empty subject or context, because imported IDs could collide with existing schemas.
 */
export function changeMode(
  state: RegistryState,
  subject: string | null,
  { mode: given, force }: ModeRequest,
): Change<{ mode: Mode }> {
  const mode = modes.find((one) => typeof given === 'string' && one === given.toUpperCase())
  if (mode === undefined) {
    const text = `${JSON.stringify(given)} is not a valid mode of this registry; use ${modes.join(', ')}`
    throw new RegistryError('invalidMode', text)
  }
  const record = settingsRecord('MODE', subject, { ...state.settings('MODE', subject), mode })
  if (mode !== 'IMPORT' || force || modeOf(state, subject) === 'IMPORT') return { records: [record], answer: { mode } }
  const versions = versionsIn(state, subject)
  const live = versions.find(({ isDeleted }) => !isDeleted)
  if (live !== undefined) {
    throw new RegistryError(
      'notPermitted',
      (mention) =>
        `${formatScope(subject)} has schemas, such as ${mention(live.subject, `subject ${live.subject}`)}; delete them, or use force=true`,
    )
  }
  const deleted = new Set(versions.map((version) => version.subject))
  // Without tombstones, compaction would keep the versions, and they could claim the IDs of imported schemas.
  return { records: [...[...deleted].map(subjectClearing), ...versions.map(schemaTombstone), record], answer: { mode } }
}

/** Returns the versions to which the mode of this subject or context applies. */
function versionsIn(state: RegistryState, subject: string | null): readonly SchemaVersion[] {
  const isPlace = (name: string) =>
    subject === ALL_CONTEXTS || name === subject || inContext('', contextOf(name)) === (subject ?? '')
  return state
    .subjects({ deleted: true })
    .filter(isPlace)
    .flatMap((name) => state.versionsOf(name))
}

function formatScope(subject: string | null): string {
  if (subject === null) return 'The registry'
  return subject === inContext('', contextOf(subject)) && contextOf(subject) !== DEFAULT_CONTEXT
    ? `Context ${contextOf(subject)}`
    : `Subject ${subject}`
}

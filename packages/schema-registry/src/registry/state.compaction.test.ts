import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { KeySpellings } from '../key-spellings.ts'
import { changeMode } from './mode.ts'
import { schemaRecord, settingsRecord, type TopicRecord } from './records.ts'
import { RegistryError } from './registry-error.ts'
import { deleteContext, deleteSubject, deleteVersion, register } from './schemas.ts'
import { deleteSettings } from './settings.ts'
import { RegistryState } from './state.ts'

const subjects = ['orders', 'refunds', ':.west:orders']
const schemaOf = (doc: number) => JSON.stringify({ type: 'record', name: 'Order', doc: `${doc}`, fields: [] })

function drawChange(state: RegistryState, random: SeededRandom): readonly TopicRecord[] {
  const subject = random.pick(subjects)
  const schema = schemaOf(random.integer(6))
  const [id, version, permanent] = [1 + random.integer(4), 1 + random.integer(3), random.chance(0.5)]
  const owner = random.pick([null, subject])
  try {
    return random.pick<() => { records: readonly TopicRecord[] }>([
      () => register(state, subject, { schema }),
      () => register(state, subject, { schema, id, version }),
      () => deleteSubject(state, subject, { permanent }),
      () => deleteVersion(state, subject, { version: `${version}`, permanent }),
      () => deleteContext(state, '.west'),
      () => changeMode(state, owner, { mode: random.pick(['IMPORT', 'READWRITE']), force: random.chance(0.3) }),
      () => deleteSettings(state, random.pick(['MODE', 'CONFIG']), { subject: owner }),
      () => ({ records: [settingsRecord('CONFIG', owner, { compatibilityLevel: 'FULL' })] }),
    ])().records
  } catch (error) {
    if (error instanceof RegistryError) return []
    throw error
  }
}

/** Writes a key as older Java registries do. */
function respell({ key, value }: TopicRecord): TopicRecord {
  const fields = Object.entries({ ...JSON.parse(key), magic: 0 }).filter(([, field]) => field !== null)
  return { key: JSON.stringify(Object.fromEntries(fields.reverse())), value }
}

function replay(log: readonly TopicRecord[]): RegistryState {
  const state = new RegistryState()
  for (const record of log) state.apply(record)
  return state
}

function compact(log: readonly TopicRecord[]): TopicRecord[] {
  const last = new Map(log.map((record) => [record.key, record]))
  return log.filter((record) => record.value !== null && last.get(record.key) === record)
}

function describeState(state: RegistryState) {
  const versions = subjects.flatMap((subject) => state.versionsOf(subject))
  return {
    versions,
    contexts: state.contexts(),
    settings: [null, ...subjects].map((owner) => [state.settings('MODE', owner), state.settings('CONFIG', owner)]),
    nextIds: ['.', '.west'].map((context) =>
      [...versions, { guid: 'new' }].map(({ guid }) => state.idFor(context, guid)),
    ),
  }
}

it('builds the same state from the compacted topic, also after a takeover', { tags: 'slow' }, () => {
  for (let seed = 0; seed < 150; seed++) {
    const random = new SeededRandom(seed)
    const [state, spellings] = [new RegistryState(), new KeySpellings()]
    const log: TopicRecord[] = []
    for (let step = 0; step < 150; step++) {
      const lastId = state.lastId('.west')
      const change = drawChange(state, random)
      // A Java registry writes first, and then a release without safeguards.
      const isCurrent = step >= 40
      const earlier = step < 25 ? change.map(respell) : change
      const records = isCurrent ? spellings.complete([...state.findSafeguards(change), ...change]) : earlier
      for (const record of records) {
        log.push(record)
        spellings.apply(record)
        state.apply(record)
      }
      if (!isCurrent || step % 5 > 0) continue
      expect(state.lastId('.west')).toBeGreaterThanOrEqual(lastId)
      expect(describeState(replay(compact(log))), `seed ${seed}, step ${step}`).toEqual(describeState(state))
    }
  }
})

it('keeps an ID that two leaders gave out with its first schema', () => {
  const log = subjects
    .slice(0, 2)
    .map((subject, doc) => schemaRecord(register(replay([]), subject, { schema: schemaOf(doc) }).answer))
  const state = replay(log)
  const { records } = deleteVersion(state, 'orders', { version: '1', permanent: false })
  const compacted = compact([...log, ...state.findSafeguards(records), ...records])
  expect(replay(compacted).byId('.', 1)).toMatchObject([{ subject: 'orders' }])
})

it('starts a new context after the IDs that a link has reserved, also after compaction', () => {
  const subject = '__ottla_reserved_ids'
  const { answer } = register(replay([]), subject, { schema: schemaOf(0) })
  const log = [schemaRecord({ ...answer, id: 20_000, isDeleted: true })]
  const { records } = deleteSubject(replay(log), subject, { permanent: true })
  const state = replay(compact([...log, ...replay(log).findSafeguards(records), ...records]))
  expect(register(state, ':.west:orders', { schema: schemaOf(1) }).answer.id).toBe(20_001)
  expect(state.contexts()).toEqual(['.'])
})

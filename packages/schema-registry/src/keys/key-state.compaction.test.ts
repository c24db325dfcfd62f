import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { KeySpellings } from '../key-spellings.ts'
import type { TopicRecord } from '../registry/records.ts'
import { RegistryError } from '../registry/registry-error.ts'
import { createDek, createKek, deleteDeks, deleteKek, undeleteDeks, undeleteKek } from './key-changes.ts'
import { KeyState } from './key-state.ts'

const place = { kekName: 'cards', subject: 'orders-value', algorithm: 'AES256_GCM' } as const

function drawChange(state: KeyState, random: SeededRandom): readonly TopicRecord[] {
  const [version, permanent] = [1 + random.integer(2), random.chance(0.5)]
  const body = { ...place, version, encryptedKeyMaterial: Buffer.from(random.bytes(6)).toString('base64') }
  try {
    return random.pick<() => { records: readonly TopicRecord[] }>([
      () => createKek(state, { name: 'cards', kmsType: 'local-kms', kmsKeyId: 'main' }),
      () => createDek(state, 'cards', { body, rewrap: random.chance(0.5) }),
      () => deleteDeks(state, place, { version, permanent }),
      () => deleteDeks(state, place, { permanent }),
      () => deleteKek(state, 'cards', { permanent }),
      () => (permanent ? undeleteKek(state, 'cards') : undeleteDeks(state, place, version)),
    ])().records
  } catch (error) {
    if (error instanceof RegistryError) return []
    throw error
  }
}

const reverseFields = (key: string) => JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(key)).reverse()))

it('has the same keys and makes the same changes after compaction, also after a takeover', () => {
  for (let seed = 0; seed < 10; seed++) {
    const [state, spellings] = [new KeyState(), new KeySpellings()]
    const lastByKey = new Map<string, TopicRecord>()
    for (let step = 0; step < 60; step++) {
      const restarted = new KeyState()
      for (const record of lastByKey.values()) restarted.apply(record)
      const observe = (one: KeyState) => ({
        keys: [one.keks(), one.versionsOf(place)],
        change: drawChange(one, new SeededRandom(seed * 100 + step)),
      })
      const { keys, change } = observe(state)
      expect(observe(restarted), `seed ${seed}, step ${step}`).toEqual({ keys, change })
      const foreign = change.map(({ key, value }) => ({ key: reverseFields(key), value }))
      for (const record of step < 20 ? foreign : spellings.complete(change)) {
        for (const reader of [state, spellings]) reader.apply(record)
        lastByKey.delete(record.key)
        if (record.value !== null) lastByKey.set(record.key, record)
      }
    }
  }
})

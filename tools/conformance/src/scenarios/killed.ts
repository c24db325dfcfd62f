import assert from 'node:assert/strict'
import type { OutgoingRecord, Place } from '../foreign-client.ts'
import { describe, sameRecord, someRecords } from '../records.ts'
import type { Scenario } from '../scenario.ts'
import type { Stage } from '../stage.ts'

const recordsPerRequest = 50
const requestsBetweenKills = 6
const killCount = 2

export const killed: Scenario = {
  name: 'kill -9 in between',
  promise: 'records acknowledged before a kill -9 survive it, unchanged and in order',
  needs: [],
  async run(stage) {
    const broker = await stage.useOwnBroker()
    await produceThroughCrashes(stage, async () => {
      await broker.kill()
      await broker.start()
    })
  },
}

/** Produces to a partition whose leader `crash` kills twice, and checks that all acknowledged records exist. */
export async function produceThroughCrashes(stage: Stage, crash: (place: Place) => Promise<void>): Promise<void> {
  const { client } = stage
  const topic = await stage.createTopic()
  const place = { topic, partition: 0 }
  const acknowledged: OutgoingRecord[] = []
  const atOffset = new Map<number, OutgoingRecord>()
  let seed = 0
  const produce = async () => {
    seed++
    const records = someRecords(client, recordsPerRequest, { seed })
    for (const [index, record] of records.entries()) record.key = Buffer.from(`${seed}-${index}`)
    const offsets = await client.produce(topic, records)
    acknowledged.push(...records)
    for (const [index, offset] of offsets?.entries() ?? []) atOffset.set(offset, records[index]!)
  }

  for (let kills = 0; kills < killCount; kills++) {
    for (let count = 0; count < requestsBetweenKills; count++) await produce()
    // Kill the broker with a request in flight. The client may retry it or fail; only acknowledged records are checked.
    const onItsWay = produce().catch((error: Error) => error)
    await crash(place)
    await onItsWay
  }
  for (let count = 0; count < requestsBetweenKills; count++) await produce()

  const held = await stage.readAll(place)
  for (const record of held) {
    const wanted = atOffset.get(record.offset)
    if (wanted === undefined || sameRecord(record, wanted)) continue
    assert.fail(`offset ${record.offset} was acknowledged as ${describe(wanted)} and holds ${describe(record)}`)
  }
  // Retries may duplicate records, but every acknowledged record must exist, and the first copies must be in order.
  let next = 0
  for (const record of held) {
    if (next < acknowledged.length && sameRecord(record, acknowledged[next]!)) next++
  }
  const awaited = acknowledged[next]
  if (awaited === undefined) return
  const isHeld = held.some((record) => sameRecord(record, awaited))
  assert.fail(`acknowledged but ${isHeld ? 'out of order' : 'not there'}: ${describe(awaited)}`)
}

// @module-tag slow
import { incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { block, linesWith, play } from '../testing/half-broken.ts'
import { OBSERVER, type ReplicaStage } from '../testing/replica-stage.ts'

async function strand(stage: ReplicaStage): Promise<void> {
  block(stage, 3)
  for (const value of ['second', 'third']) expect(await stage.write(3, value, { acks: 1 })).toBe('NONE')
  await stage.write(3, 'not acknowledged')
}

async function readSetAside({ cluster }: ReplicaStage): Promise<string[]> {
  const { disk } = cluster.node(3).node.platform
  const values: string[] = []
  for (const { name } of await disk.list('/data')) {
    if (!name.endsWith('.truncated')) continue
    const file = await disk.open(`/data/${name}`, 'read')
    const bytes = new Uint8Array(await file.sizeBytes())
    await file.read(bytes, 0)
    await file.close()
    for (const batch of batches(bytes))
      for (const { value } of batch.records()) values.push(Buffer.from(value!).toString())
  }
  return values
}

describe('an unreachable leader with records that only it has', () => {
  it('stays, accepts no more, and replicates them later', () =>
    play(async (stage) => {
      await strand(stage)
      expect(await stage.write(3, 'rejected', { acks: 1 })).toBe('NOT_ENOUGH_REPLICAS')
      await stage.world.sleep(60_000)
      expect(await stage.state()).toBe('3: 1,2,3')
      expect(stage.cluster.node(3).node.metric('kafka_server_cannot_step_aside', { fault: 'unreachable' })).toBe(1)
      stage.world.network.heal()
      await stage.cluster.until('it accepts records', async () => (await stage.write(3, 'later')) === 'NONE')
      expect(await stage.read(3)).toEqual(['first', 'second', 'third', 'not acknowledged', 'later'])
      expect(await readSetAside(stage)).toEqual([])
    }))

  it('sets them aside and hands over once an operator allows it, and the copy survives a power loss', () =>
    play(async (stage) => {
      await strand(stage)
      const configs = [{ name: 'unclean.handover.enable', configOperation: 0, value: 'true' }]
      const connection = await stage.cluster.connect(OBSERVER)
      await connection.send(incrementalAlterConfigsApi, { resources: [{ resourceType: 4, resourceName: '', configs }] })
      await stage.until('1: 1,2')
      expect(await stage.write(1, 'later')).toBe('NONE')
      await stage.world.sleep(5_000)
      expect(await stage.read(1)).toEqual(['first', 'later'])
      stage.cluster.node(3).crash()
      await stage.cluster.node(3).start()
      expect((await readSetAside(stage)).slice(0, 2)).toEqual(['second', 'third'])
    }))

  it('sets aside exactly those records', () =>
    play(
      async (stage) => {
        await strand(stage)
        await stage.until('1: 1,2')
        stage.world.network.heal()
        await stage.until('1: 1,2,3')
        expect(await readSetAside(stage)).toEqual(['second', 'third'])
      },
      { 'unclean.handover.enable': 'true' },
    ))

  it('stays while the disk has no room for the copy', () =>
    play(
      async (stage) => {
        const makeRoom = stage.cluster
          .node(3)
          .node.disk.faults.add({ path: /truncated$/, kind: 'full', operations: ['write'] })
        await strand(stage)
        await stage.world.sleep(40_000)
        expect([await stage.state(), await readSetAside(stage)]).toEqual(['3: 1,2,3', []])
        makeRoom()
        await stage.until('1: 1,2')
        expect(await readSetAside(stage)).toEqual(['second', 'third'])
      },
      { 'unclean.handover.enable': 'true' },
    ))

  it('stays if retention would delete the copy', () =>
    play(
      async (stage) => {
        await strand(stage)
        await stage.world.sleep(40_000)
        expect([await stage.state(), await readSetAside(stage)]).toEqual(['3: 1,2,3', []])
        expect(linesWith(stage, 'cannot be set aside')).not.toEqual([])
      },
      { 'unclean.handover.enable': 'true', 'log.truncated.retention.bytes': '100' },
    ))

  it('continues alone if the topic needs only one in-sync replica', () =>
    play(async (stage) => {
      await stage.create({ 'min.insync.replicas': '1' }, [[3, 1, 2]], 'loose')
      await strand(stage)
      await stage.cluster.until(
        'it accepts records',
        async () => (await stage.write(3, 'later', { acks: 1 })) === 'NONE',
      )
      expect(await stage.write(3, 'last')).toBe('NONE')
    }))
})

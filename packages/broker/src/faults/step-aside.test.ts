// @module-tag slow
import { describe, expect, it } from 'vitest'
import { ALL, block, countReady, fillDisk, healthOf, LARGE, linesWith, play } from '../testing/half-broken.ts'
import { OBSERVER, type ReplicaStage } from '../testing/replica-stage.ts'

describe('a broker with a full disk', () => {
  it('leaves the ISR within 5 seconds, stays away while it is full, and returns', () =>
    play(async (stage) => {
      const makeRoom = fillDisk(stage, 3)
      const startMs = stage.world.nowMs
      expect(await stage.write(1, LARGE, { partition: 1 })).toBe('NONE')
      expect(stage.world.nowMs - startMs).toBeLessThan(5_000)
      await stage.world.sleep(30_000)
      expect(await stage.state()).toBe('1: 1,2')
      expect(healthOf(stage, 3).reasons[0]).toMatch(/has stepped aside, because it cannot write/)
      expect(stage.cluster.node(3).node.metric('kafka_server_stepped_aside', { fault: 'writes-fail' })).toBe(1)
      expect(linesWith(stage, 'steps aside')).toHaveLength(1)
      makeRoom()
      await stage.until('1: 1,2,3', 1)
      expect(countReady(stage)).toBe(3)
    }))

  it('stays after a single failed write', () =>
    play(async (stage) => {
      stage.world.after(300, 'room', fillDisk(stage, 2))
      expect(await stage.write(3, LARGE)).toBe('NONE')
      await stage.world.sleep(5_000)
      expect(linesWith(stage, 'steps aside')).toEqual([])
    }))

  it('keeps a leadership that comes back because all disks are full', () =>
    play(async (stage) => {
      for (const id of ALL) fillDisk(stage, id)
      const leaders: string[] = []
      for (let second = 0; second < 60; second += 1) {
        const leader = (await stage.state()).charAt(0)
        if (leader !== leaders.at(-1)) leaders.push(leader)
        await stage.write(Number(leader), LARGE)
        await stage.world.sleep(1_000)
        expect(countReady(stage)).toBeGreaterThanOrEqual(2)
      }
      expect(leaders).toEqual(['3', '1', '3'])
    }))

  it('stays if it has the only replica of a partition', () =>
    play(async (stage) => {
      const { topicId } = stage
      await stage.create({}, [[2]], 'lone')
      stage.topicId = topicId
      fillDisk(stage, 2)
      expect(await stage.write(3, LARGE)).toBe('REQUEST_TIMED_OUT')
      expect(countReady(stage)).toBe(3)
      expect(linesWith(stage, 'cannot step aside').join()).toContain('all committed records of lone-0')
    }))
})

describe('a leader that its followers cannot reach', () => {
  it('hands over within 20 seconds, and returns once they reach it', () =>
    play(async (stage) => {
      block(stage, 3)
      expect(await stage.write(3, 'not acknowledged')).toBe('NOT_LEADER_OR_FOLLOWER')
      await stage.until('1: 1,2')
      expect(await stage.write(1, 'second')).toBe('NONE')
      await stage.world.sleep(40_000)
      expect(healthOf(stage, 3).reasons[0]).toMatch(/its followers cannot reach it/)
      stage.world.network.heal()
      await stage.until('1: 1,2,3')
      expect(await stage.read(3)).toEqual(['first', 'second'])
    }))

  it('acknowledges no record with acks=1 between its decision and the election', () =>
    play(async (stage) => {
      block(stage, 3)
      stage.world.network.setQuality({ latencyMs: [300, 300] }, { from: 'node-3', to: `node-${OBSERVER}` })
      await stage.cluster.until('it decides', () => !healthOf(stage, 3).isReady)
      expect(await stage.state()).toBe('3: 1,2,3')
      expect(await stage.write(3, 'late', { acks: 1 })).toBe('NOT_LEADER_OR_FOLLOWER')
    }))

  it('returns as a follower if another broker dies', () =>
    play(async (stage) => {
      block(stage, 3)
      await stage.until('1: 1,2')
      stage.cluster.node(2).kill()
      await stage.until('1: 1,3')
      expect(await stage.write(1, 'second')).toBe('NONE')
    }))

  it('is the only one to step aside if no broker reaches another', () =>
    play(async (stage) => {
      for (const id of ALL) block(stage, id)
      await stage.world.sleep(90_000)
      expect(linesWith(stage, 'steps aside')).toHaveLength(1)
    }))

  it('does not blame itself if its followers fetch nothing because their disks hang', () =>
    play(async (stage) => {
      for (const id of [1, 2]) stage.cluster.node(id).node.disk.faults.hang({ path: /^\/data\/t-/ })
      expect(await stage.write(3, 'second')).toBe('REQUEST_TIMED_OUT')
      await stage.world.sleep(5_000)
      expect(linesWith(stage, ' aside')).toEqual([])
    }))

  it('returns on trial after ten minutes without a ping', { tags: 'long' }, () =>
    play(async (stage) => {
      block(stage, 3)
      await stage.world.sleep(600_000)
      expect(await stage.state()).toBe('1: 1,2')
      await stage.until('1: 1,2,3')
    }),
  )

  it.each<[string, (stage: ReplicaStage) => void]>([
    ['one follower reaches it', (stage) => block(stage, 3, [1])],
    ['its followers are dead', ({ cluster }) => [1, 2].map((id) => cluster.node(id).crash())],
  ])('does not blame itself if %s', (_, cause) =>
    play(async (stage) => {
      cause(stage)
      await stage.world.sleep(30_000)
      expect(linesWith(stage, ' aside')).toEqual([])
    }),
  )
})

describe('a broker that reaches no controller', () => {
  it('drops its clients within 15 seconds if the others have taken over, and returns', () =>
    play(async (stage) => {
      const connection = await stage.cluster.connect(3)
      stage.world.network.cut('node-3', `node-${OBSERVER}`)
      await stage.world.sleep(13_000)
      expect(connection.isOpen).toBe(false)
      expect(healthOf(stage, 3).reasons[0]).toMatch(/cannot reach the active controller/)
      stage.world.network.heal()
      await stage.until('1: 1,2,3')
      expect(countReady(stage)).toBe(3)
    }))

  it('closes its port, and returns only when it can listen on it again', () =>
    play(async (stage) => {
      stage.world.network.cut('node-3', `node-${OBSERVER}`)
      await stage.world.sleep(13_000)
      const { network } = stage.cluster.node(3).node.platform
      const other = await network.listen({ host: '', port: 9092, onConnection: (socket) => socket.destroy() })
      stage.world.network.heal()
      await stage.cluster.until('it tries to listen', () => linesWith(stage, 'cannot listen again').length > 0)
      await stage.world.sleep(5_000)
      expect([await stage.state(), countReady(stage)]).toEqual(['1: 1,2', 2])
      await other.close()
      await stage.until('1: 1,2,3')
      expect(await stage.read(3)).toEqual(['first'])
    }))

  it('keeps serving if the cluster has lost its controllers', () =>
    play(async (stage) => {
      stage.cluster.node(OBSERVER).kill()
      await stage.world.sleep(30_000)
      expect(countReady(stage)).toBe(3)
      expect(await stage.write(3, 'second')).toBe('NONE')
    }))
})

import { World } from '@ottla/platform/simulated'
import type { BrokerFacts } from 'ottla-broker/node-link'
import { expect, it } from 'vitest'
import type { Ending, Member, RunningMember } from './broker-process.ts'
import { BrokerProcesses, EXIT_WINDOW_MS } from './broker-processes.ts'

/** Fake broker processes that the test controls. */
class FakeProcesses {
  readonly world = new World('processes')
  readonly events: string[] = []
  readonly running = new Map<number, (ending: Ending) => void>()
  isBroken = false
  readonly processes = new BrokerProcesses({
    clock: this.world.node('node').platform.clock,
    logger: this.world.node('node').platform.logger,
    launch: (member) => this.#launch(member),
    onAllFailed: () => this.events.push('all failed'),
  })

  #launch({ id }: Member): RunningMember {
    this.events.push(`start ${id}`)
    const ended = new Promise<Ending>((resolve) => this.running.set(id, resolve))
    const end = (how: string) => {
      this.running.get(id)?.({ how, words: '' })
      this.running.delete(id)
    }
    const ready = this.isBroken
      ? Promise.reject<BrokerFacts>(new Error('port 9092 is taken'))
      : Promise.resolve({ clusterId: 'c', bootstrap: `host:${id}` })
    if (this.isBroken) end('1')
    return {
      pid: id,
      ready,
      ended,
      stop: () => {
        this.events.push(`stop ${id}`)
        end('0')
      },
      metrics: async () => `up ${id}`,
    }
  }

  kill(id: number): void {
    this.running.get(id)?.({ how: 'SIGKILL', words: '' })
  }

  stateOf(id: number) {
    return this.processes.states.find((one) => one.id === id)
  }
}

const members: Member[] = [
  { id: 1, isController: true, args: [] },
  { id: 2, isController: false, args: [] },
]

it('restarts a crashed process with growing backoff, and eventually gives up', async () => {
  const fake = new FakeProcesses()
  await fake.world.run(async () => {
    await fake.processes.start(members)
    for (const pauseMs of [1_000, 2_000, 4_000, 8_000]) {
      fake.kill(2)
      await fake.world.sleep(pauseMs - 10)
      expect(fake.stateOf(2)).toMatchObject({ state: 'starting', pid: undefined })
      await fake.world.sleep(20)
      expect(fake.stateOf(2)).toMatchObject({ state: 'running', pid: 2 })
    }
    fake.kill(2)
    await fake.world.sleep(600_000)
    expect(fake.processes.states).toMatchObject([{ state: 'running' }, { state: 'failed', restartCount: 4 }])
    expect(fake.events).not.toContain('all failed')
  })
})

it('keeps restarting a process that crashes only occasionally', async () => {
  const fake = new FakeProcesses()
  await fake.world.run(async () => {
    await fake.processes.start(members)
    for (let time = 0; time < 6; time++) {
      fake.kill(1)
      await fake.world.sleep(EXIT_WINDOW_MS / 2)
    }
    expect(fake.stateOf(1)).toMatchObject({ state: 'running', restartCount: 6 })
  })
})

it('stops controllers last, and restarts nothing after stopping', async () => {
  const fake = new FakeProcesses()
  await fake.world.run(async () => {
    await fake.processes.start(members)
    fake.kill(1)
    await fake.world.sleep(10)
    await fake.processes.stop()
    await fake.world.sleep(60_000)
    expect(fake.events).toEqual(['start 1', 'start 2', 'stop 2'])
    expect(fake.processes.states.map(({ state }) => state)).toEqual(['stopped', 'stopped'])
  })
})

it('restarts one broker at a time, and stops at a broker that fails to start', async () => {
  const fake = new FakeProcesses()
  await fake.world.run(async () => {
    await fake.processes.start(members)
    await fake.processes.restartInTurn(async (id) => void fake.events.push(`back ${id}`))
    expect(fake.events.slice(2)).toEqual(['stop 2', 'start 2', 'back 2', 'stop 1', 'start 1', 'back 1'])
    fake.isBroken = true
    const restarting = fake.processes.restartInTurn(async () => {})
    await expect(restarting).rejects.toThrow('broker 2 did not start: port 9092 is taken')
    expect(fake.stateOf(1)).toMatchObject({ state: 'running' })
  })
})

it('reports which broker did not start, and why', async () => {
  const fake = new FakeProcesses()
  fake.isBroken = true
  await fake.world.run(async () => {
    await expect(fake.processes.start(members.slice(0, 1))).rejects.toThrow(
      'broker 1 did not start: port 9092 is taken',
    )
    expect(fake.events).toEqual(['start 1', 'all failed'])
  })
})

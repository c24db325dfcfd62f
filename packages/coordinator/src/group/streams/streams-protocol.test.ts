import { errorNameOf } from '@ottla/protocol'
import { streamsGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { GroupScene } from '../testing/group-scene.ts'
import { parseCommand } from '../testing/scenario-command.ts'
import { StreamsPlayer } from '../testing/streams-player.ts'

const NAMES = ['a', 'b', 'c', 'd', 'e']
/** Maps members to three processes, two of which have two threads. */
const processOf = (name: string) => `p${NAMES.indexOf(name) % 3}`

/** Checks that no two members believe that they own the same task, since clients act on that belief. */
function expectExclusive({ clients }: StreamsPlayer, members: ReadonlySet<string>): void {
  const claims = [...members].flatMap((name) =>
    [...clients.get(name)!.tasks].flatMap(([task, role]) => [
      `${task} in ${processOf(name)}`,
      ...(role === 'active' ? [`${task} active`] : []),
    ]),
  )
  expect(claims).toEqual([...new Set(claims)])
}

describe('a streams group', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    'never has two owners of a task, and converges (seed %i)',
    { tags: 'slow' },
    (seed) => {
      const player = new StreamsPlayer(seed)
      const { random } = player.scene.node.platform
      const pick = <T>(among: readonly T[]) => among[random.integer(among.length)]!
      const run = async (line: string) => (await player.perform(parseCommand(line.trim().split(/\s+/)))).join()
      const caughtUp = `lag=${[0, 1, 2, 3, 4].map((partition) => `1_${partition}:0`).join()}`
      return player.scene.run(async () => {
        const members = new Set<string>()
        await run('config topology=regrouped standbyReplicas=1')
        for (const topic of ['t', 'through', 'log']) await run(`topic ${topic} 5`)
        for (let step = 0; step < 300; step++) {
          const name = pick(NAMES)
          const join = `join ${name} process=${processOf(name)} ${pick(['', 'lag='])}`
          const beat = `beat ${name} ${pick(['', '', '', 'lost=1', 'silent=1', caughtUp])}`
          const rare = pick([`leave ${name}`, join, 'reload', `config standbyReplicas=${random.integer(3)}`])
          const line = members.has(name) ? (random.integer(8) === 0 ? rare : beat) : join
          const answer = await run(line)
          if (line.startsWith('leave') || answer.includes('FENCED')) {
            members.delete(name)
            player.clients.get(name)!.tasks = new Map()
            if (!line.startsWith('leave')) await run(`leave ${name}`)
          } else if (line === join) members.add(name)
          expectExclusive(player, members)
        }
        for (const name of NAMES) await run(`join ${name} process=${processOf(name)}`)
        for (let round = 0; round < 12; round++) await run(`beat ${NAMES.join(' ')} ${caughtUp}`)
        expect(await run('describe')).toMatch(/^group: Stable/)
        const active = NAMES.map((name) =>
          [...player.clients.get(name)!.tasks.values()].filter((role) => role === 'active'),
        )
        expect(active.map(({ length }) => length)).toEqual([2, 2, 2, 2, 2])
      })
    },
  )

  it('rejects a topology that does not fit into a batch, and stores nothing', () =>
    new GroupScene().run(async (scene) => {
      const sourceTopics = Array.from({ length: 20_000 }, (_, index) => `${'long-name-'.repeat(10)}${index}`)
      const request = streamsGroupHeartbeatRequest.create({
        groupId: 'g',
        memberId: 'm',
        rebalanceTimeoutMs: 1,
        activeTasks: [],
        standbyTasks: [],
        warmupTasks: [],
        topology: { subtopologies: [{ subtopologyId: '0', sourceTopics }] },
      })
      const context = { apiVersion: 0, clientId: '', clientHost: '' }
      const { response } = await scene.operate((shard) => shard.streamsHeartbeat(request, context))
      expect(errorNameOf(response.errorCode!)).toBe('UNKNOWN_SERVER_ERROR')
      expect(response.errorMessage).toContain('max.message.bytes')
      expect(await scene.list()).toEqual([])
    }))
})

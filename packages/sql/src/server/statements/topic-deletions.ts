import type { Effect } from '../../engine/effects.ts'
import { SqlError } from '../../errors.ts'
import { deleteSubjects, hasSubjects } from '../../formats/registry-schemas.ts'
import { formatName } from '../../syntax/format-expression.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { deleteTopic, describeTopic } from '../cluster/kafka-cluster.ts'
import type { CommandStore, TopicDeletion } from '../commands/command-state.ts'
import type { ServiceContext } from '../service-context.ts'

/** The time that a server has to write a DROP and to delete its topic, apart from the wait for its queries to end. */
const DELETE_WITHIN_MS = 60_000
const CHECK_INTERVAL_MS = 100

/**
 * Keeps a new stream or table from adopting a topic that is about to be deleted. A topic is deleted only after its DROP
 * is written and its query has stopped, and other commands can come in between. The DROP therefore announces the
 * deletion, and a statement on any server that needs the topic waits for it.
 */
export class TopicDeletions {
  readonly #context: ServiceContext
  readonly #commands: CommandStore
  readonly #caller: SqlCaller

  constructor(context: ServiceContext, commands: CommandStore, caller: SqlCaller) {
    this.#context = context
    this.#commands = commands
    this.#caller = caller
  }

  /** Returns the announcement for a command, if its effects delete a topic. */
  async announce(effects: readonly Effect[]): Promise<TopicDeletion | undefined> {
    const effect = effects.find((one) => one.kind === 'deleteTopic')
    if (effect === undefined) return undefined
    const { client, settings } = this.#context
    const { topic, deletesSubjects } = effect
    const found = await describeTopic(this.#caller.client, topic)
    const untilMs = client.clock.now() + settings.get('ksql.server.command.response.timeout.ms') + DELETE_WITHIN_MS
    return { topic, exists: found !== undefined, topicId: found?.id, deletesSubjects, untilMs }
  }

  /** Deletes an announced topic and its subjects, unless a stream or table has adopted the topic after all. */
  async carryOut({ topic, exists, topicId, deletesSubjects }: TopicDeletion): Promise<void> {
    await this.#commands.catchUp()
    const user = [...this.#commands.state.catalog.sources.values()].find((source) => source.topic === topic)
    if (user !== undefined) {
      const kept = exists ? await describeTopic(this.#caller.client, topic) : undefined
      if (kept === undefined || kept.id !== topicId) return
      throw new SqlError(
        'in-use',
        `The DROP has succeeded, but the topic ${topic} was kept, because ${formatName(user.name)} now uses it.`,
      )
    }
    // With the id, a repeated request cannot delete a new topic of the same name.
    if (exists) await deleteTopic(this.#caller.client, topicId === undefined ? topic : { id: topicId })
    if (deletesSubjects) await deleteSubjects(this.#context.registry, topic)
  }

  /** Resolves when no announced deletion of the topic is in progress. Throws if one takes too long. */
  readonly waitFor = async (topic: string): Promise<void> => {
    const { client, settings } = this.#context
    const { clock } = client
    const deletion = this.#commands.state.deletions.get(topic)
    const deadlineMs = clock.monotonicMs() + 2 * settings.get('ksql.server.command.response.timeout.ms')
    while (deletion !== undefined && clock.now() < deletion.untilMs && (await this.#isPending(deletion))) {
      if (clock.monotonicMs() >= deadlineMs) {
        const seconds = Math.ceil((deletion.untilMs - clock.now()) / 1000)
        throw new SqlError('in-use', `An earlier DROP has not finished deleting the topic ${topic}.`, {
          hint: `Try again. If the deletion has failed, the topic can be used in ${seconds} seconds.`,
        })
      }
      await clock.sleep(CHECK_INTERVAL_MS)
    }
  }

  async #isPending({ topic, exists, topicId, deletesSubjects }: TopicDeletion): Promise<boolean> {
    const found = await describeTopic(this.#caller.client, topic)
    if (found !== undefined) return exists && found.id === topicId
    return deletesSubjects && hasSubjects(this.#context.registry, topic)
  }
}

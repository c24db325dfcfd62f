import { UsageError } from '../errors/user-errors.ts'
import { several } from './value-parsers.ts'

interface Named {
  readonly topic?: readonly string[]
}

/** A topic may be named as with Kafka's tools, by `--topic`, or as with our other commands, by itself. */
export const TOPIC_OPTION = ['--topic <topic>', 'another way to name it, as with the tools of Kafka', several] as const

/** An action for one topic, however it is named. */
export function ofTopic<Options>(
  command: string,
  run: (topic: string, options: Options) => Promise<void>,
): (named: string | undefined, options: Options & Named) => Promise<void> {
  return ofTopics(command, ([topic, ...more], options) => {
    if (more.length > 0) throw new UsageError(`${command} takes one topic, not ${more.length + 1}`)
    return run(topic!, options)
  })
}

/** An action for at least one topic. */
export function ofTopics<Options>(
  command: string,
  run: (topics: string[], options: Options) => Promise<void>,
): (named: readonly string[] | string | undefined, options: Options & Named) => Promise<void> {
  return async (named = [], options) => {
    const topics = [...new Set([named, options.topic ?? []].flat())]
    if (topics.length === 0) throw new UsageError(`${command}: the name of a topic is missing: ottla ${command} orders`)
    await run(topics, options)
  }
}

import { UsageError } from '../errors/user-errors.ts'
import { collectValues } from './value-parsers.ts'

interface Named {
  readonly topic?: readonly string[]
}

/** Lets a topic be given with `--topic`, as in Kafka's tools, instead of as a positional argument. */
export const TOPIC_OPTION = [
  '--topic <topic>',
  "an alternative to the topic argument, as in Kafka's tools",
  collectValues,
] as const

/** Wraps an action that needs exactly one topic, given as an argument or with `--topic`. */
export function withTopicArgument<Options>(
  command: string,
  run: (topic: string, options: Options) => Promise<void>,
): (named: string | undefined, options: Options & Named) => Promise<void> {
  return withTopicArguments(command, ([topic, ...more], options) => {
    if (more.length > 0) throw new UsageError(`${command} takes one topic, not ${more.length + 1}`)
    return run(topic!, options)
  })
}

/** Wraps an action that needs at least one topic, given as arguments or with `--topic`. */
export function withTopicArguments<Options>(
  command: string,
  run: (topics: string[], options: Options) => Promise<void>,
): (named: readonly string[] | string | undefined, options: Options & Named) => Promise<void> {
  return async (named = [], options) => {
    const topics = [...new Set([named, options.topic ?? []].flat())]
    if (topics.length === 0) throw new UsageError(`${command}: the name of a topic is missing: ottla ${command} orders`)
    await run(topics, options)
  }
}

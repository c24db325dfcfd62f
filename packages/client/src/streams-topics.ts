/** Matches the part of an internal topic's name that follows the application id and a hyphen. */
const INTERNAL_NAME =
  /^(.+-(changelog|repartition|subscription-(registration|response)(-\d+)?-topic)|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/

/**
 * Returns the ids of the Streams applications that would give an internal topic this name. Anybody can choose such a
 * name, so the topic is internal only if one of these applications exists.
 */
export function listStreamsOwners(topic: string): string[] {
  return [...topic.matchAll(/-/g)].flatMap(({ index }) =>
    INTERNAL_NAME.test(topic.slice(index + 1)) ? topic.slice(0, index) : [],
  )
}

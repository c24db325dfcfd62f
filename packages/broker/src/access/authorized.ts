import type { Controller } from '@ottla/controller'
import type { TopicImage } from '@ottla/metadata'
import type { ErrorName, Uuid } from '@ottla/protocol'
import type { FileRange } from '@ottla/storage'
import type { PartitionId, Replicas } from '../replica/replicas.ts'

declare const authorized: unique symbol

/**
 * What a request names, once it is known that its caller has the right to it. Replicas and the controller take nothing else
 * from handlers, and only this folder makes such values. So a handler that does not check the caller's rights does not compile.
 */
export type Authorized<Thing> = Thing & { readonly [authorized]: true }

export interface AuthorizedTopic extends TopicImage {
  readonly id: Authorized<Uuid>
}

/** The partitions of this broker, by authorized topic ids. Log directories are not here: they need a right on the cluster. */
export type AuthorizedReplicas = {
  readonly [Name in Exclude<keyof Replicas, 'alterLogDirs' | 'describeLogDirs' | 'endWaits'>]: (
    ...parameters: WithAuthorizedIds<Parameters<Replicas[Name]>>
  ) => ReturnType<Replicas[Name]>
}

/** The same type with `Authorized` ids of topics, however deep in its lists they are. */
export type WithAuthorizedIds<T> = T extends Uint8Array | FileRange
  ? T
  : T extends PartitionId
    ? Omit<T, 'topicId'> & { readonly topicId: Authorized<Uuid> }
    : T extends object
      ? { [Key in keyof T]: WithAuthorizedIds<T[Key]> }
      : T

/** Changes that need a right on each resource in the request. For changes that need one on the cluster see `Access.cluster`. */
export interface AuthorizedController {
  readonly createTopics: Changing<'createTopics', 'topics'>
  readonly deleteTopics: Changing<'deleteTopics', 'topics' | 'topicNames'>
  readonly createPartitions: Changing<'createPartitions', 'topics'>
  readonly alterConfigs: Changing<'alterConfigs', 'resources'>
  readonly incrementalAlterConfigs: Changing<'incrementalAlterConfigs', 'resources'>
}

type Changing<Method extends keyof Controller, List extends keyof Parameters<Controller[Method]>[0]> = (
  request: WithAuthorizedEntries<Parameters<Controller[Method]>[0], List>,
  context: Parameters<Controller[Method]>[1],
) => ReturnType<Controller[Method]>

type WithAuthorizedEntries<Request, List extends keyof Request> = Omit<Request, List> & {
  [Name in List]: Request[Name] extends (infer Entry)[] ? Authorized<Entry>[] : never
}

/** Separates the entries that the caller has the right to from those that `refusalOf` has an error for. */
export function sift<Entry>(
  entries: readonly Entry[],
  refusalOf: (entry: Entry) => ErrorName | undefined,
): { readonly allowed: Authorized<Entry>[]; readonly refused: Entry[] } {
  const allowed: Authorized<Entry>[] = []
  const refused: Entry[] = []
  for (const entry of entries) {
    if (refusalOf(entry) === undefined) allowed.push(entry as Authorized<Entry>)
    else refused.push(entry)
  }
  return { allowed, refused }
}

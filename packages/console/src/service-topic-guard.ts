import type { Client } from '@ottla/client'
import { findSecretTopic, findServiceTopic } from '@ottla/client/service-topics'
import { HttpError } from '@ottla/http-server'

/** Throws if the topic belongs to a service. Brokers let an administrator delete even their own internal topics. */
export async function requireChangeable(client: Client, topic: string): Promise<void> {
  const service = await findServiceTopic(client, topic)
  if (service === undefined) return
  throw new HttpError(
    403,
    `${topic} is an internal topic that holds ${service.holds}. It can only be changed or deleted with the ottla command.`,
  )
}

/** Throws if the topic holds secrets, unless the operator allows reading such topics. */
export async function requireNoSecrets(
  { client, allowsSecretTopics }: { readonly client: Client; readonly allowsSecretTopics?: boolean | undefined },
  topic: string,
): Promise<void> {
  const service = allowsSecretTopics ? undefined : await findSecretTopic(client, topic)
  if (service === undefined) return
  throw new HttpError(
    403,
    `${topic} is an internal topic that holds ${service.holds}. It can only be read if the server is started with --allow-secret-topics.`,
  )
}

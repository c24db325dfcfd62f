import type { Client } from '@ottla/client'
import { findServiceTopic, serviceTopicNamed } from '@ottla/client/service-topics'
import { printNotice } from '../output/status-line.ts'

/**
 * Warns before a command changes the topic of a service. With a client, it also recognizes topics that do not have
 * their default names, which takes a few requests.
 */
export async function warnOfServiceTopic(topic: string, client?: Client): Promise<void> {
  // A failed lookup must not stop the command, whose own request reports what is wrong with the cluster.
  const found = client && (await findServiceTopic(client, topic).catch(() => undefined))
  const service = found ?? serviceTopicNamed(topic)
  if (service !== undefined) printNotice(`warning: ${topic} is an internal topic that holds ${service.holds}`)
}

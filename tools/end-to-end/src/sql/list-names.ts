import type { Client } from '@ottla/client'

/** Returns the topics and groups whose names match. */
export async function listNames({ admin }: Client, pattern: RegExp): Promise<string[]> {
  const names = [
    ...(await admin.topics.list()).map(({ name }) => name),
    ...(await admin.groups.list()).map(({ groupId }) => groupId),
  ]
  return names.filter((name) => pattern.test(name))
}

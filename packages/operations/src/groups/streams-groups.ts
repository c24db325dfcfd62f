import { type Client, type StreamsGroupDescription, succeeded } from '@ottla/client'

export type StreamsGroup = StreamsGroupDescription & { readonly groupId: string }

/** Throws GROUP_ID_NOT_FOUND where there is no streams group of this name. */
export async function streamsGroup(client: Client, groupId: string): Promise<StreamsGroup> {
  return succeeded(await client.admin.groups.describeStreams([groupId]))[0]!
}

export function inputTopicsOf({ subtopologies }: StreamsGroup): string[] {
  return [...new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))].sort()
}

/** The topics that were created for the application. An input topic that serves as a changelog is not among them. */
export function internalTopicsOf(group: StreamsGroup): string[] {
  const inputs = inputTopicsOf(group)
  const named = group.subtopologies.flatMap((one) => [...one.repartitionSourceTopics, ...one.changelogTopics])
  return [...new Set(named)].filter((name) => name.startsWith(`${group.groupId}-`) && !inputs.includes(name)).sort()
}

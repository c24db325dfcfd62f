import { type Client, type StreamsGroupDescription, succeeded } from '@ottla/client'

export type StreamsGroup = StreamsGroupDescription & { readonly groupId: string }

/** Describes a streams group. Throws GROUP_ID_NOT_FOUND if there is none with this id. */
export async function streamsGroup(client: Client, groupId: string): Promise<StreamsGroup> {
  return succeeded(await client.admin.groups.describeStreams([groupId]))[0]!
}

export function inputTopicsOf({ subtopologies }: StreamsGroup): string[] {
  return [...new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))].sort()
}

/** Returns the application's repartition and changelog topics, excluding input topics that also serve as changelogs. */
export function internalTopicsOf(group: StreamsGroup): string[] {
  const inputs = inputTopicsOf(group)
  const named = group.subtopologies.flatMap((one) => [...one.repartitionSourceTopics, ...one.changelogTopics])
  return [...new Set(named)].filter((name) => name.startsWith(`${group.groupId}-`) && !inputs.includes(name)).sort()
}

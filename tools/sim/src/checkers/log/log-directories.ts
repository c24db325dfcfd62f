import type { Volume } from '@ottla/platform/simulated'

/** The first log directory of a simulated broker holds the metadata log. Some brokers have a second one. */
export const FIRST_DIRECTORY = '/data'
export const SECOND_DIRECTORY = '/other'

export function logDirectoriesOn(volume: Volume): string[] {
  return [FIRST_DIRECTORY, SECOND_DIRECTORY].filter((directory) => volume.find(directory) !== undefined)
}

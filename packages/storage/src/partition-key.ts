/** The key of a partition in a map. `topic` is a name or an id; neither can contain a space. */
export function partitionKey(topic: string, partition: number): string {
  return `${topic} ${partition}`
}

/** Splits items into sequential requests in which each key appears at most once. Returns the results in item order. */
export async function inRounds<Item, Answer>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  ask: (distinct: Item[]) => Promise<readonly Answer[]>,
): Promise<Answer[]> {
  const rounds: number[][] = []
  const seen = new Map<string, number>()
  items.forEach((item, index) => {
    const round = seen.get(keyOf(item)) ?? 0
    seen.set(keyOf(item), round + 1)
    rounds[round] ??= []
    rounds[round].push(index)
  })
  const answers: Answer[] = []
  for (const indexes of rounds) {
    const told = await ask(indexes.map((index) => items[index]!))
    indexes.forEach((index, position) => {
      answers[index] = told[position]!
    })
  }
  return answers
}

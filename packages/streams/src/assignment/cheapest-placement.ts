/**
 * Places items into bins of fixed sizes at the lowest total cost, and returns the bin of each item. `costs[item][bin]`
 * is an integer. The sizes must add up to at least the number of items.
 *
 * This is the Hungarian method with bins in place of columns. Each new item takes the cheapest chain of moves that ends
 * in a bin with room. Full bins carry a price that keeps every move non-negative, so Dijkstra's algorithm finds that
 * chain.
 */
export function cheapestPlacement(costs: readonly (readonly number[])[], sizes: readonly number[]): number[] {
  const bins = sizes.map((size, index): Bin => ({ index, size, price: 0, items: new Set() }))
  const placed: number[] = []
  for (let item = 0; item < costs.length; item++) {
    for (let move: Move | undefined = cheapestChain(item, costs, bins); move !== undefined; move = move.after) {
      move.after?.to.items.delete(move.item)
      move.to.items.add(move.item)
      placed[move.item] = move.to.index
    }
  }
  return placed
}

interface Bin {
  readonly index: number
  readonly size: number
  readonly items: Set<number>
  price: number
}

/** The cheapest known way to put one more item into a bin. */
interface Move {
  readonly to: Bin
  item: number
  distance: number
  /** The previous move in the chain of moves. It pushed `item` out of the bin that held it. */
  after: Move | undefined
}

/**
 * Finds the cheapest chain of moves that makes room for a new item, and returns its last move. Raises the prices of the
 * full bins that were cheaper to reach than the chain's last bin.
 */
function cheapestChain(newItem: number, costs: readonly (readonly number[])[], bins: readonly Bin[]): Move {
  const pricedCost = (item: number, bin: Bin) => costs[item]![bin.index]! + bin.price
  const open = bins.map((to): Move => ({ to, item: newItem, distance: pricedCost(newItem, to), after: undefined }))
  const visited: Move[] = []
  let nearest = takeNearest(open)
  while (!hasRoom(nearest.to)) {
    visited.push(nearest)
    for (const item of nearest.to.items) {
      const base = nearest.distance - pricedCost(item, nearest.to)
      for (const move of open) {
        const distance = base + pricedCost(item, move.to)
        if (distance < move.distance) Object.assign(move, { item, distance, after: nearest })
      }
    }
    nearest = takeNearest(open)
  }
  for (const move of visited) move.to.price += nearest.distance - move.distance
  return nearest
}

function takeNearest(open: Move[]): Move {
  let best = open[0]!
  for (const move of open) {
    const endsSooner = move.distance === best.distance && hasRoom(move.to) && !hasRoom(best.to)
    if (move.distance < best.distance || endsSooner) best = move
  }
  open.splice(open.indexOf(best), 1)
  return best
}

function hasRoom({ items, size }: Bin): boolean {
  return items.size < size
}

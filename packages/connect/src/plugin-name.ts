interface Named {
  readonly className: string
  readonly aliases?: readonly string[]
}

/** Finds a plug-in by its class name, an alias, or a short name such as `JsonConverter`, `Json` or `Cast$Value`. */
export function findPlugin<P extends Named>(plugins: ReadonlyMap<string, P>, name: string): P | undefined {
  return plugins.get(name) ?? [...plugins.values()].find((plugin) => otherNames(plugin).includes(name))
}

function otherNames({ className, aliases = [] }: Named): readonly string[] {
  return [...aliases, ...[className, ...aliases].flatMap(shortNames)]
}

/** Returns a class name without its package, both with and without the `Connector` or `Converter` suffix. */
export function shortNames(className: string): readonly string[] {
  const name = className.slice(className.lastIndexOf('.') + 1)
  return [name, name.replace(/((Header)?Converter|Connector)$/, '')]
}

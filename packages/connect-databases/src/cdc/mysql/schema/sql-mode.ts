/** The flags of `sql_mode` that change what a DDL statement means, with their bits in the binlog. */
const FLAGS = { ANSI_QUOTES: 2, ORACLE: 9, MAXDB: 12, NO_BACKSLASH_ESCAPES: 20 } as const

export type SqlMode = readonly (keyof typeof FLAGS)[]

export function parseSqlMode(bits: number, isMariadb: boolean): SqlMode {
  // MySQL 5.7 has a mode ORACLE too, but it only stands for other flags.
  return (Object.keys(FLAGS) as unknown as SqlMode).filter(
    (name) => ((bits >>> FLAGS[name]) & 1) === 1 && (isMariadb || name !== 'ORACLE'),
  )
}

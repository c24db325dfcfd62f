/** One connection to MySQL or MariaDB. Session variables and open transactions last from one call to the next. */
export interface MysqlSession {
  /** Sends statements exactly as they are written. Returns the rows of all results, with `|` between columns. */
  sql(text: string): Promise<string[]>
  close(): void
}

export async function openMysqlSession(
  { port, user, password }: { readonly port: number; readonly user: string; readonly password: string },
  database: string,
): Promise<MysqlSession> {
  const { default: mysql } = await import('mysql2')
  const connection = mysql.createConnection({
    host: '127.0.0.1',
    port,
    user,
    password,
    database,
    charset: 'UTF8MB4_GENERAL_CI',
    allowPublicKeyRetrieval: true,
    multipleStatements: true,
    rowsAsArray: true,
    typeCast: false,
    flags: ['-IGNORE_SPACE'],
  })
  // A test may stop the server while the session is idle. The next statement then fails with its own error.
  await new Promise((resolve, reject) => connection.on('error', reject).once('connect', resolve))
  return {
    sql: (text) =>
      new Promise((resolve, reject) => {
        const rows: string[] = []
        const add = (row: unknown) => Array.isArray(row) && rows.push(row.map((cell) => cell ?? 'NULL').join('|'))
        connection.once('error', reject)
        const end = () => {
          connection.off('error', reject)
          resolve(rows)
        }
        connection.query(text).on('result', add).on('error', reject).on('end', end)
      }),
    close: () => connection.destroy(),
  }
}

/** Random queries, changes and migrations for the test that has PostgreSQL as the oracle of live views. */

type Kind = 'int' | 'num' | 'any' | 'dbl' | 'text' | 'bool' | 'ts' | 'tz' | 'date'

export const TABLES = ['a', 'b', 'c']

const COLUMNS = `id int PRIMARY KEY, k int, i int, l bigint, n numeric(9, 3), f numeric, d float8, r real, s text, v varchar(12), y boolean,
  t timestamp, z timestamptz, day date, u uuid, e mood, j jsonb, pad char(4), clock time, tags varchar(9)[], marks int[]`
export const SCHEMA = `CREATE TYPE mood AS ENUM ('sad', 'ok'); ${[...TABLES, 'empty'].map((name) => `CREATE TABLE ${name} (${COLUMNS})`).join('; ')};
  CREATE VIEW sums (e, total) AS SELECT e, sum(i) FROM b WHERE y IN (true, false) OR t + interval '1 month -2 days 90 minutes' > '2024-03-28' GROUP BY e;
  CREATE VIEW large_sums AS SELECT * FROM sums WHERE total > (SELECT min(i) FROM c)`

const TEXTS = ["''", "'a'", "'Ab'", "' a b '", "'É𝄞ß'", "'ﬁ'", "'a%_'", "'İi'", "'12'", "'o''k'"]
const TIMES = [
  '2026-03-29 01:30:00.000001',
  '2026-03-29 02:30:00',
  '2026-10-25 00:30:59.999999',
  '2026-10-25 02:30:00',
  '2024-02-29 23:59:59.5',
  '2021-01-03 12:00:00',
  '1969-12-31 23:59:59.25',
  '2026-01-31 00:00:00',
]
const UUIDS = ["'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'00000000-0000-4000-8000-00000000000f'"]

/** A capital word stands for an expression of that kind. `ANY` is a numeric whose scale is not known. */
const FORMS: Readonly<Record<Kind, readonly string[]>> = {
  int: [
    ...[
      '(INT + INT)',
      '(INT - INT)',
      '(INT % 97 * 3)',
      '(INT / NULLIF(INT, 0))',
      'mod(INT, 7)',
      'abs(INT)',
      '(- INT)',
      '(NUM)::bigint',
      '(ANY)::bigint',
      '(DBL)::bigint',
      '(BOOL)::int',
    ],
    ...[
      'length(TEXT)',
      'strpos(TEXT, TEXT)',
      'position(TEXT IN TEXT)',
      '(DATE - DATE)',
      'greatest(INT, INT)',
      'nullif(INT, INT)',
      'cardinality($.tags)',
      'array_length(array_remove($.marks, NULL), 1)',
      'length($.pad)',
      '(ARRAY[INT, INT])[SMALL]',
      'jsonb_array_length(to_jsonb($.marks))',
    ],
  ],
  num: [
    ...[
      '(NUM + INT)',
      '(NUM * NUM)',
      '(NUM - NUM)',
      '(NUM % 2.5)',
      'round(ANY, 2)',
      'round(NUM)',
      'round(NUM, -1)',
      'trunc(ANY, 1)',
      'floor(ANY)',
      'ceil(NUM)',
      'abs(NUM)',
      'least(NUM, INT)',
    ],
    ...[
      '(ANY)::numeric(30, 4)',
      '(DBL)::numeric(30, 6)',
      'CAST(INT AS numeric)',
      'extract(FIELD FROM TS)',
      'extract(FIELD FROM TZ)',
      'extract(epoch FROM TZ)',
      'extract(epoch FROM TS - TS)',
      'extract(isodow FROM DATE)',
      'extract(day FROM TZ - TZ)',
      'extract(month FROM age(TS, TS))',
      'extract(year FROM age(DATE, TZ))',
      'extract(minute FROM TS - TS)',
      'extract(hour FROM $.clock)',
      'extract(epoch FROM $.clock - (TS)::time)',
    ],
  ],
  any: [
    '(NUM / NULLIF(NUM, 0))',
    '(INT / 7.0)',
    '(100.0 * INT / NULLIF(INT, 0))',
    '(ANY + NUM)',
    '(ANY * 1.5)',
    'NUM',
    '(DBL)::numeric',
    '$.r::numeric',
  ],
  dbl: [
    '(DBL + DBL)',
    '(DBL * INT)',
    '(DBL / 3)',
    '(NUM)::float8',
    'round(DBL)',
    'floor(INT)',
    "date_part('FIELD', TZ)",
    'abs(DBL)',
    '($.r * 2)',
    '($.r * $.r - (NUM)::real)::float8',
    'CAST(INT AS double precision)',
  ],
  text: [
    ...[
      '(TEXT || TEXT)',
      '(TEXT || INT)',
      'lower(TEXT)',
      'upper(TEXT)',
      'trim(TEXT)',
      "trim(LEADING 'a ' FROM TEXT)",
      'rtrim(TEXT, TEXT)',
      'left(TEXT, SMALL)',
      'right(TEXT, SMALL)',
      'substring(TEXT FROM SMALL FOR 2)',
      'substr(TEXT, SMALL)',
    ],
    ...[
      'replace(TEXT, TEXT, TEXT)',
      "split_part(TEXT, ' ', 2)",
      'concat(TEXT, INT, BOOL, $.pad)',
      'concat_ws(TEXT, TEXT, $.n, DATE)',
      '(INT)::text',
      '(BOOL)::text',
      '$.n::text',
      '$.e::text',
      '$.u::text',
      '$.pad::text',
      '(TEXT)::varchar(2)',
    ],
    ...[
      "to_char(TS, 'YYYY-MM-DD HH24:MI:SS')",
      "to_char(TZ, 'dd.mm.yyyy')",
      "($.j ->> 'x')",
      "($.j -> 'y' ->> 'x')",
      "($.j ->> 'y')",
      'least(TEXT COLLATE "C", TEXT)',
      'nullif(TEXT, TEXT)',
      `to_char(TS, 'FMMonth Mon DAY Dy FMDD, YY "Q"Q IYYY-"W"IW HH12:MI am')`,
      'lpad(TEXT, SMALL, TEXT)',
      'rpad(TEXT, 5)',
      'md5(TEXT)',
      'upper($.pad)',
      "concat(nullif($.pad, 'y'), '|')",
      "coalesce($.pad, 'no ')::text",
      'concat(TS, TZ, DBL, $.r, $.clock, $.d * 1e10, $.d / 1e9)',
      "array_to_string($.tags, '|')",
      "json_build_object('a', TEXT, 'b', $.n, 'é', BOOL, 1, TZ, 'j', $.j, 'm', $.marks, 'l', json_build_array(TS, DATE, DBL, NULL, $.e, $.pad))::text",
      "jsonb_build_object('zz', TEXT, 'b', $.tags, 'b', INT, 'aaa', json_build_object('y', $.r, 'x', '[1.50,1e2]'::json))::text",
      'coalesce($.j, \'{ "a":[] }\')::text',
    ],
  ],
  bool: [
    ...[
      '(INT < INT)',
      '(NUM >= INT)',
      '(ANY = NUM)',
      '(DBL > NUM)',
      '($.r = 0.1)',
      '(TEXT = TEXT)',
      '(TEXT COLLATE "C" < TEXT)',
      '(TS < TS)',
      '(TZ >= TS)',
      '(DATE <= TZ)',
      "(TZ > '2026-03-29 02:00')",
      "(TS < '2026-01-31')",
    ],
    ...[
      '(BOOL AND BOOL)',
      '(BOOL OR BOOL)',
      '(NOT BOOL)',
      '(BOOL IS NOT TRUE)',
      '(TEXT IS NULL)',
      '(INT NOTNULL)',
      '(INT IS DISTINCT FROM INT)',
      '(INT BETWEEN SMALL AND NUM)',
      '(INT NOT IN (1, 2, INT))',
      '(INT IN (0, NULL, 3))',
    ],
    ...[
      "(TEXT LIKE '_b%')",
      "(TEXT NOT ILIKE 'a%')",
      "(TEXT ILIKE '%é%')",
      "(TEXT LIKE 'a\\%\\_')",
      "($.e = 'ok')",
      "($.e <> 'sad'::mood)",
      `($.u = ${UUIDS[0]!.toUpperCase()})`,
      '($.u < $.u)',
      "($.pad = 'x ')",
      "($.e > 'sad')",
      "(greatest($.e, 'sad'::mood) <= $.e)",
      "($.pad IN ('x', 'y'))",
      "($.pad LIKE 'x')",
      "($.clock < '02:30')",
      "(TS - TS > interval '1 month 3 hours')",
      '(TEXT = ANY ($.tags))',
      '(INT <> ALL ($.marks))',
      "(INT = ANY ('{1,2}'))",
    ],
    "((TEXT)::text = ANY ((ARRAY['a'::character varying, 'Ab'::character varying])::text[]))",
  ],
  ts: [
    "date_trunc('UNIT', TS)",
    "(TS + interval '1 month 2 days')",
    "(DATE - interval '90 minutes')",
    "(TS + interval '3 months - 1 day +2 hours')",
    "(TZ AT TIME ZONE 'America/New_York')",
    '(TZ)::timestamp',
    '(DATE)::timestamp',
    'greatest(TS, TS)',
  ],
  tz: [
    "date_trunc('UNIT', TZ)",
    "date_trunc('month', DATE)",
    "(TZ - '1 day 01:00:00'::interval)",
    "(TZ + INTERVAL '1' YEAR)",
    "(TS AT TIME ZONE 'Europe/Berlin')",
    '(TS)::timestamptz',
  ],
  date: ['(TS)::date', '(TZ)::date', 'date(TZ)', '(DATE + SMALL)', '(DATE - 400)'],
}

const LEAVES: Readonly<Record<Kind, readonly string[]>> = {
  int: ['$.i', '$.l', '$.k', '$.id', '3'],
  num: ['$.n', '$.n', '2.50', '1e2'],
  any: ['$.f', '$.n'],
  dbl: ['$.d'],
  text: ['$.s', '$.v', '$.s', ...TEXTS.slice(0, 3).map((text) => `${text}::text`)],
  bool: ['$.y', '$.y', 'TRUE'],
  ts: ['$.t', '$.t', "TIMESTAMP '2026-03-29 02:30:00'"],
  tz: ['$.z', '$.z', "'2026-10-25T02:30:00+01'::timestamptz"],
  date: ['$.day', '$.day', "DATE '2024-01-31'"],
}

const AGGREGATES = [
  ...[
    'count(*)',
    'count(TEXT)',
    'count(DISTINCT INT)',
    'sum(INT)',
    'sum(NUM)',
    'sum(ANY)',
    'sum(DISTINCT INT)',
    'avg(INT)',
    'avg(NUM)',
    'round(avg(NUM), 2)',
    'min(NUM)',
    'max(DBL)',
    'max(TZ)',
    'min(DATE)',
  ],
  ...[
    'max(TEXT COLLATE "C")',
    'bool_and(BOOL)',
    'bool_or(BOOL)',
    'count(*) FILTER (WHERE BOOL)',
    'sum(NUM) FILTER (WHERE BOOL)',
    'coalesce(sum(NUM), 0) / count(*)',
    'stddev(INT)',
    'max($.e)',
    'var_pop($.n)',
    `string_agg(DISTINCT TEXT COLLATE "C", ', ')`,
    'array_agg(DISTINCT INT) FILTER (WHERE BOOL)',
    'percentile_cont(0.3) WITHIN GROUP (ORDER BY INT)',
  ],
]

/** The forms of whole queries. The placeholders are over the table `b`. No order leaves the result open. */
const SHAPES = [
  `SELECT id, (SELECT count(*) FROM b WHERE k = a.id) AS x, (SELECT avg(NUM) + count(DISTINCT INT) FROM b WHERE a.k = b.k AND a.y AND id > 3) AS y,
    (SELECT coalesce(TEXT, 'none') FROM b WHERE b.id = a.k + 1) AS z, EXISTS (SELECT * FROM b WHERE b.e = a.e AND b.k = a.i LIMIT 1) FROM a`,
  `SELECT id, n - (SELECT max(NUM) FROM b) AS x, (SELECT count(*) FROM b WHERE false) FROM a
    WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.k = a.id AND BOOL) AND EXISTS (SELECT 1 FROM c WHERE y)`,
  `SELECT a.k, count(*), (SELECT sum(INT) FROM b WHERE b.k = a.k) FROM a
    WHERE a.i IN (SELECT b.k FROM b WHERE EXISTS (SELECT 1 FROM c WHERE c.id = b.i)) OR a.k IN (SELECT k FROM c GROUP BY k HAVING count(*) > 1) GROUP BY a.k`,
  'SELECT DISTINCT ON (k) k, id, j, n AS i FROM b ORDER BY k, y DESC, TZ DESC, i, id',
  `SELECT a.id, x.id AS last, x.s FROM a LEFT JOIN (SELECT DISTINCT ON (b.k, b.e) b.k, b.e, b.id, b.s FROM b JOIN c ON c.k = b.k
    ORDER BY b.k, b.e, TEXT COLLATE "C" DESC NULLS LAST, DBL, b.id) x ON x.k = a.k AND x.e = a.e`,
  'SELECT DISTINCT ON (e) e, k, count(*) FROM b GROUP BY e, k ORDER BY e, count(*) DESC, sum(NUM), k',
  // Aggregates without GROUP BY, and a SELECT without FROM
  `SELECT count(*) AS n, count(DISTINCT INT) AS d, avg(NUM) AS x, max(TZ) - min(TZ) AS span, bool_or(BOOL) AS y, (SELECT count(*) FROM c) AS z FROM b WHERE id > 5
    UNION ALL SELECT count(*), 0, sum(n), NULL, every(y), 1 FROM empty UNION ALL SELECT count(*), 1, 1, NULL, NULL, 2 FROM c HAVING count(*) % 2 = 0`,
  `SELECT (SELECT count(*) FROM empty) AS none, (SELECT count(*) * 100 / NULLIF((SELECT count(*) FROM a), 0) FROM b WHERE BOOL) AS share, v.*,
    (SELECT s FROM c WHERE id = 3) AS one FROM (VALUES (1, 'a'), (2.5, NULL)) v (x, y)`,
  // Collected values. The floats are small integers, whose sums are exact in any order.
  `SELECT a.id, string_agg(TEXT, '; ' ORDER BY b.z DESC, b.id) AS x, array_agg(b.n ORDER BY b.id DESC) AS numbers, count(b.*) AS n,
    coalesce(array_agg(DISTINCT b.day) FILTER (WHERE b.y), '{}') AS days, array_remove(array_agg(b.s ORDER BY b.id), NULL) AS texts, (array_agg(b.u ORDER BY b.id))[1] AS first,
    coalesce(json_agg(json_build_object('id', b.id, 'at', TZ) ORDER BY b.id) FILTER (WHERE b.id > 2), '[]'::json)::text AS list,
    jsonb_object_agg(b.id, b.j) FILTER (WHERE b.id > 0) AS map, (json_object_agg(b.id, b.marks ORDER BY b.id) FILTER (WHERE b.id > 0))::text AS object,
    jsonb_array_length(jsonb_agg(DISTINCT jsonb_build_object('y', b.y))) AS kinds, json_agg(b.tags ORDER BY b.id)::text AS nested,
    mode() WITHIN GROUP (ORDER BY b.i) AS usual, percentile_disc(0.5) WITHIN GROUP (ORDER BY b.t DESC) AS middle,
    sum(b.i::float8) AS total, avg(b.k::real) AS mean, sum(b.i::real) AS small, stddev_pop(NUM) AS spread, a.tags, a.clock, a.pad
    FROM a LEFT JOIN b ON b.k = a.id GROUP BY a.id`,
  `SELECT k, json_agg(x ORDER BY id)::text AS all_rows, ARRAY(SELECT c.i FROM c WHERE c.k = x.k ORDER BY c.id) AS others
    FROM (SELECT id, k, s, t, j FROM b) x GROUP BY k`,
  // Window functions
  `SELECT id, row_number() OVER w AS a, rank() OVER (ORDER BY INT DESC) AS b, dense_rank() OVER (PARTITION BY y ORDER BY e, i) AS c, ntile(4) OVER w AS d,
    percent_rank() OVER (PARTITION BY e ORDER BY i) AS e, cume_dist() OVER (ORDER BY y) AS f, lag(TEXT) OVER w AS g, lead(n, 2, 0) OVER w AS h,
    first_value(j) OVER w AS i, last_value(i) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND 2 FOLLOWING) AS j, sum(NUM) OVER (ORDER BY k) AS k,
    avg(INT) OVER (ORDER BY id ROWS 2 PRECEDING) AS l, count(*) FILTER (WHERE BOOL) OVER () AS m, max(TZ) OVER (PARTITION BY k) AS n, t - lag(t) OVER w AS o
    FROM b WINDOW w AS (PARTITION BY y ORDER BY TS DESC, id)`,
  `SELECT * FROM (SELECT k, e, round(100.0 * count(*) / sum(count(*)) OVER (PARTITION BY e), 2) AS share, rank() OVER (ORDER BY sum(NUM)) AS place FROM b GROUP BY k, e) x
    JOIN (SELECT id, k AS k2, row_number() OVER (PARTITION BY k ORDER BY z, id) AS number FROM c) y ON y.k2 = x.k AND number <= 2`,
  // Columns that the reader of a subquery leaves out
  `WITH q AS (SELECT *, now() AS at FROM b) SELECT q.k, (SELECT count(*) FROM (SELECT * FROM c ORDER BY id LIMIT 9) x) AS n, g.one, l.s
    FROM q JOIN (SELECT e, max(n) FROM c GROUP BY e, y) h USING (e), (SELECT 1 AS one, count(*) FROM a) g, LATERAL (SELECT * FROM a WHERE a.id = q.k) l`,
  // LIMIT and set operators
  `(SELECT k, count(*) AS n FROM b GROUP BY k ORDER BY n DESC, k LIMIT 3 OFFSET 1) UNION ALL (SELECT DISTINCT i, 0 FROM a ORDER BY 1 OFFSET 2)
    UNION ALL (SELECT k, i FROM a EXCEPT SELECT k, 1 FROM b INTERSECT SELECT k, 1 FROM c) UNION ALL (SELECT id, 5 FROM a UNION SELECT k, 5 FROM b ORDER BY 1 FETCH FIRST 2 ROWS ONLY)`,
  // Subqueries with nulls, with any use of the outer row, and LATERAL
  `SELECT id, i IN (SELECT k FROM b WHERE b.e = a.e) AS x, k NOT IN (SELECT i FROM empty) AS y, i >= ALL (SELECT INT FROM b WHERE b.k = a.k) AS z,
    i <> ANY (SELECT i FROM c WHERE c.k = a.id) AS w, (SELECT b.s FROM b WHERE b.k = a.k ORDER BY b.t DESC, b.id LIMIT 1) AS latest,
    (SELECT max(c.n) FROM c WHERE c.id + 0 = a.k GROUP BY c.id) AS only_one FROM a WHERE id NOT IN (SELECT k FROM c WHERE k > 5)`,
  `SELECT a.id, c.id AS other, (SELECT count(*) FROM b WHERE b.n > coalesce(c.n, 0) OR b.k = a.k) AS x, (SELECT sum(b.i * a.i) + a.k FROM b WHERE b.e = a.e) AS y,
    (SELECT e FROM b WHERE b.id < a.id GROUP BY e ORDER BY count(*) DESC, min(id) LIMIT 1) AS z,
    EXISTS (SELECT 1 FROM b WHERE b.k = a.k GROUP BY e HAVING count(*) > a.i) AS w, (SELECT count(*) FROM b WHERE b.k = a.id HAVING count(*) > 1) AS v
    FROM a LEFT JOIN c ON c.id = a.k`,
  `SELECT a.id, x.*, y.*, z.twice, s.total FROM a LEFT JOIN LATERAL (SELECT b.id AS b_id, rank() OVER (ORDER BY b.i) AS place FROM b WHERE b.k = a.k ORDER BY b.id LIMIT 2) x ON true
    CROSS JOIN LATERAL (SELECT count(*) AS n, sum(c.n) AS amount FROM c WHERE c.k = x.b_id) y, LATERAL (SELECT a.i * 2 AS twice) z, large_sums s WHERE s.e = a.e`,
  // The current date, and subqueries in ON
  `SELECT a.id, CURRENT_DATE - a.day AS days, extract(year FROM age(a.day)) AS years, date_part('year', age(now(), a.day)) AS again, date_trunc('month', now()) AS month,
    (SELECT count(*) + (now()::date - min(day)) FROM c WHERE day < CURRENT_DATE - 1000) AS old, b.id AS latest
    FROM a LEFT JOIN b ON b.id = (SELECT max(id) FROM b WHERE b.k = a.k) AND b.t < CURRENT_DATE`,
  `SELECT pad, clock, tags, count(*) AS AÑO, CASE WHEN count(*) > 1 THEN pad ELSE 'n' END AS code
    FROM (SELECT *, row_number() OVER (PARTITION BY id) AS rn FROM b) b WHERE rn = 1 GROUP BY 1, 2, 3`,
]

/** A view can order strings in the collation C and in those of ICU. */
const COLLATED_SHAPE = `SELECT k, max(TEXT) AS x, min(s) FILTER (WHERE v > s) AS y, string_agg(DISTINCT s, '/') AS z, array_agg(id ORDER BY v DESC, id) AS ids,
    dense_rank() OVER (ORDER BY max(v) DESC) AS place FROM b GROUP BY k ORDER BY min(v), k LIMIT 5`

const WORDS: Readonly<Record<string, readonly string[]>> = {
  SMALL: ['0', '1', '2', '(-1)', '9'],
  FIELD: ['year', 'isoyear', 'quarter', 'month', 'week', 'day', 'doy', 'dow', 'hour', 'minute'],
  UNIT: ['year', 'quarter', 'month', 'week', 'day', 'hour', 'minute', 'second'],
}
const PLACEHOLDER = /\b(INT|NUM|ANY(?! \()|DBL|TEXT|BOOL|TS|TZ|DATE(?! ')|SMALL|FIELD|UNIT)\b|\$/g
const KINDS = Object.keys(FORMS) as Kind[]

export class RandomViews {
  #state: number
  #migrationCount = 0

  constructor(seed: number) {
    this.#state = seed
  }

  /** Returns a query that selects each form of expression once, over the table `a`. */
  everyForm(): string {
    const items = Object.values(FORMS).flatMap((forms) => forms.map((form) => this.#fill(form, ['a'], 0)))
    return `SELECT a.id, ${this.#name(items)} FROM a`
  }

  everyShape(ordersStrings: boolean): string[] {
    return [...SHAPES, ...(ordersStrings ? [COLLATED_SHAPE] : [])].map((query) => this.#fill(query, ['b'], 0))
  }

  query(): string {
    const [from, aliases] = this.#from()
    const fill = (form: string, depth = 1) => this.#fill(form, aliases, depth)
    const any = (depth: number) => this.#expression(this.#pick(KINDS), aliases, depth)
    const where = this.#pick([
      '',
      ` WHERE ${fill('BOOL IS NOT FALSE')}`,
      ` WHERE ${fill('$.k IS NULL OR $.id > 4')}`,
      ` WHERE ${fill('$.id > 2')}`,
    ])
    switch (this.#below(5)) {
      case 0:
        return `SELECT ${this.#name(this.#times(12, () => any(3)))} FROM ${from}${where}`
      case 1:
        return `SELECT DISTINCT ${this.#name([any(1), any(0)])} FROM ${from}${where} ${this.#pick(['UNION', 'UNION ALL'])} SELECT NULL, NULL FROM c`
      default: {
        const keys = this.#pick([[fill('$.k')], [any(1)], [any(0), fill('$.e')], ['a.id', 'a.s', 'a.j']])
        const groupBy = keys[0] === 'a.id' ? 'a.id' : keys.map((_, index) => index + 1).join(', ')
        const items = [...keys, ...this.#times(8, () => fill(this.#pick(AGGREGATES)))]
        return `SELECT ${this.#name(items)} FROM ${from}${where} GROUP BY ${groupBy}${this.#pick(['', '', ' HAVING count(*) > 1'])} ORDER BY 1`
      }
    }
  }

  change(): string {
    const [table, id] = [this.#pick(TABLES), this.#below(24)]
    const values = this.#row()
    switch (this.#below(8)) {
      case 0:
        return `DELETE FROM ${table} WHERE id = ${id}`
      case 1:
        return `UPDATE ${table} SET id = ${id} WHERE id = ${this.#below(24)} AND NOT EXISTS (SELECT FROM ${table} WHERE id = ${id})`
      case 2:
        return `UPDATE ${table} SET k = ${values[0]}, n = ${values[3]} WHERE id % 5 = ${id % 5}`
      default: {
        const names = 'k, i, l, n, f, d, r, s, v, y, t, z, day, u, e, j, pad, clock, tags, marks'
        return `INSERT INTO ${table} (id, ${names}) VALUES (${id}, ${values}) ON CONFLICT (id) DO UPDATE SET (${names}) = (${names.replace(/\w+/g, 'excluded.$&')})`
      }
    }
  }

  /** Returns a migration that every view has to follow without an edit. */
  migration(): string {
    const [alter, extra] = [`ALTER TABLE ${this.#pick(TABLES)}`, `extra${this.#migrationCount++}`]
    return this.#pick([
      `${alter} ADD ${extra} int DEFAULT 7`,
      `${alter} ADD ${extra} float8 DEFAULT random()`,
      `${alter} ALTER n TYPE numeric(${12 + this.#migrationCount}, 3), ALTER v TYPE text`,
      `${alter} ALTER k TYPE bigint USING k + 1`,
      `${alter} ADD ${extra} text DEFAULT 'new'; ${alter} DROP s; ${alter} RENAME ${extra} TO s`,
      `${alter} RENAME l TO ${extra}; ${alter} ADD l bigint DEFAULT 5`,
      alter.replace('ALTER', 'TRUNCATE'),
    ])
  }

  #from(): [string, string[]] {
    const join = () => this.#pick(['JOIN', 'LEFT JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN'])
    return this.#pick<[string, string[]]>([
      ['a', ['a']],
      [`a ${join()} b ON b.k = a.id`, ['a', 'b']],
      [`((a ${join()} b ON ((b.k = a.k) AND b.id <> a.id)) ${join()} public.c ON (c.id = b.k))`, ['a', 'b', 'c']],
      ['a LEFT JOIN a b ON b.id = a.k AND b.y', ['a', 'b']],
      ['a JOIN b ON a.day = b.t::date AND a.id < 9', ['a', 'b']],
      ['a LEFT JOIN b USING (k, e)', ['a', 'b']],
      [
        `a ${join()} (SELECT k, sum(n) AS n FROM b GROUP BY k) g ON g.k = a.id JOIN c ON c.id = g.k OR c.n = g.n`,
        ['a', 'c'],
      ],
    ])
  }

  #row(): string[] {
    const number = (digits: number) => ((this.#below(4001) - 2000) / 10 ** digits).toFixed(digits)
    const time = () => `'${this.#pick(TIMES)}'`
    const json = `'{"x": ${this.#pick(['1.50', '"a\\"b"', 'null', '[1, {"x": 2}]'])}, "y": {"x": true}}'`
    return [
      ...[
        String(this.#below(8)),
        String(this.#below(9) - 3),
        this.#pick(['1', '-7', '4000000000']),
        number(this.#pick([1, 3])),
        number(this.#below(7)),
      ],
      ...[
        this.#pick(['0.5', '2.5', '-0.1', '1e9', number(2)]),
        this.#pick(['0.1', '1234.565', '-3']),
        this.#pick(TEXTS),
        this.#pick(TEXTS),
        this.#pick(['true', 'false']),
      ],
      ...[time(), time().replace(/'$/, "+00'"), time(), this.#pick(UUIDS), this.#pick(["'sad'", "'ok'"]), json, "'x'"],
      this.#pick(["'02:30'", "'00:00:00.000001'", "'24:00'"]),
      this.#pick(["'{}'", `'{a,NULL,"b \\"c"}'`, "'{Ab}'"]),
      this.#pick(["'{}'", "'{1,NULL}'", "'{3,0,3}'"]),
    ].map((value) => (this.#below(7) === 0 ? 'NULL' : value))
  }

  #expression(kind: Kind, aliases: readonly string[], depth: number): string {
    const own = kind.toUpperCase()
    const forms = [
      ...FORMS[kind],
      `coalesce(${own}, ${own})`,
      `(CASE WHEN BOOL THEN ${own} WHEN BOOL THEN NULL ELSE ${own} END)`,
    ]
    return this.#fill(this.#pick(depth > 0 ? forms : LEAVES[kind]), aliases, depth - 1)
  }

  #fill(form: string, aliases: readonly string[], depth: number): string {
    return form.replace(PLACEHOLDER, (word) =>
      word === '$'
        ? this.#pick(aliases)
        : word in WORDS
          ? this.#pick(WORDS[word]!)
          : this.#expression(word.toLowerCase() as Kind, aliases, this.#below(Math.max(0, depth) + 1)),
    )
  }

  #name(items: readonly string[]): string {
    return items.map((item, index) => `${item} AS x${index}`).join(',\n')
  }

  #times(count: number, create: () => string): string[] {
    return Array.from({ length: count }, create)
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)]!
  }

  #below(count: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((this.#state / 2 ** 32) * count)
  }
}

import { postgresSchema } from '../src/postgres/postgres-schema.ts'

/** The first migration up to the additions of version 2. */
export const version1Schema: string = `DO $$ BEGIN ${postgresSchema.split('LOOP BEGIN')[1]?.split('-- Version 2')[0]} END $$`

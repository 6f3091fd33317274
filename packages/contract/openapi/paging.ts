import { z } from 'zod';

/** Whole number in a query string. */
function wholeNumber(min: number, max: number) {
  return z
    .string()
    .regex(/^\d{1,9}$/, 'must be a whole number')
    .transform(Number)
    .pipe(z.int().min(min).max(max));
}

export const defaultPageSize = 20;

/** Query parameters of all lists: `page` from 1, `pageSize` up to 100. */
export const paging = {
  page: wholeNumber(1, 1_000_000).default(1),
  pageSize: wholeNumber(1, 100).default(defaultPageSize),
};

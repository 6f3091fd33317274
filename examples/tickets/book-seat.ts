import { z } from 'zod';
import { defineHandler, refuse } from 'tristate-shop/participant';

export const bookSeatAction = {
  participant: 'tickets',
  name: 'bookSeat',
  payload: z.object({ show: z.string() }),
};

const take = {
  name: 'seat-take',
  text: 'UPDATE tickets.shows SET free_seats = free_seats - 1 WHERE name = $1 AND free_seats > 0 RETURNING name',
};
const release = {
  name: 'seat-release',
  text: 'UPDATE tickets.shows SET free_seats = free_seats + 1 WHERE name = $1',
};

export const bookSeat = defineHandler({
  action: bookSeatAction,
  schema: 'tickets',
  async apply(sql, { show }) {
    const taken = await sql.run(take, [show]);
    return taken.length === 0 ? refuse('no-free-seat') : undefined;
  },
  compensate: (sql, { show }) => sql.run(release, [show]),
});

"""From a seed, a name or words to a world and its events."""

import re
import shlex
from copy import deepcopy
from dataclasses import dataclass, fields, replace
from pathlib import Path
from random import Random

from .events import EVENTS, Event
from .model import Model
from .world import World

FIXED = Path(__file__).parents[2] / "fixed-worlds"


@dataclass
class Plan:
    name: str
    world: World
    events: list[Event]

    def command(self, count: int | None = None) -> str:
        """The command for the first events. Unlike a seed, it keeps its meaning when the tester gets new events."""
        words = self.world.words() or [f"sites={self.world.sites}"]
        return shlex.join(["lab/worlds", *words, *map(str, self.events[:count])])


def objection(world: World) -> str | None:
    return world.objection() or (None if Model(world).can_form() else "these hosts cannot form a whole mesh")


def pick_world(seed: str, world: World, fixed: set[str]) -> World:
    for dimension in fields(World):
        # With dice of its own, a new dimension does not change what a seed picks for the others.
        dice = Random(f"{seed} {dimension.name}")
        if dimension.name not in fixed and dice.random() < dimension.metadata["share"]:
            wider = replace(world, **{dimension.name: dice.choice(dimension.metadata["values"])})
            if not objection(wider):
                world = wider
    return world


def possible(event: Event, model: Model) -> bool:
    if not event.fits(model):
        return False
    after = deepcopy(model)
    event.change(after)
    return after.whole()


def pick_event(dice: Random, model: Model, earlier: list[Event]) -> Event:
    events: list[Event] = []
    weights: list[float] = []
    for kind in EVENTS.values():
        fitting = [event for event in kind.candidates(model) if event.weight and possible(event, model)]
        repeats = sum(type(event) is kind for event in earlier)
        events += fitting
        weights += [event.weight / len(fitting) / 4**repeats for event in fitting]
    return dice.choices(events, weights)[0]


def parse_event(word: str, model: Model) -> Event:
    name = word.partition(":")[0]
    if name not in EVENTS:
        raise ValueError(f"there is no event '{name}'")
    event = EVENTS[name](*word.split(":", max(1, len(EVENTS[name].form.split())))[1:])
    if not event.well_formed(model):
        raise ValueError(f"'{word}' does not have the form {event.usage()}, with hosts of this world")
    if not possible(event, model):
        raise ValueError(f"'{word}' is not possible at its place, or would split the mesh")
    return event


def fixed_worlds() -> dict[str, list[str]]:
    sections = re.split(r"(?m)^\[(.*)\]$", FIXED.read_text())
    return {name: shlex.split(text, comments=True) for name, text in zip(sections[1::2], sections[2::2], strict=True)}


def make_plan(words: list[str]) -> Plan:
    """Raises ValueError with a text for the user."""
    if len(words) == 1 and words[0] in fixed_worlds():
        return replace(make_plan(fixed_worlds()[words[0]]), name=words[0])
    seed = words[0] if words[0].isdecimal() else ""
    settings = [word for word in words if re.match(r"\w+=", word)]
    given = dict(word.split("=", 1) for word in settings)
    named = [word for word in words[bool(seed) :] if word not in settings]
    count = given.pop("events", "10" if seed and not named else "0")
    if not count.isdecimal() or (int(count) and not seed):
        raise ValueError("events= needs a number, and a seed as the first word")
    if unknown := set(given) - {dimension.name for dimension in fields(World)}:
        raise ValueError(f"there is no dimension '{min(unknown)}'")
    world = pick_world(seed, World(**given), set(given)) if seed else World(**given)
    if reason := objection(world):
        raise ValueError(reason)
    plan, model, dice = Plan(seed, world, []), Model(world), Random(f"{seed} events")
    for word in [*named, *[None] * int(count)]:
        event = pick_event(dice, model, plan.events) if word is None else parse_event(word, model)
        event.change(model)
        plan.events.append(event)
    return plan
